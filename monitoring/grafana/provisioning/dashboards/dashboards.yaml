# Loads the dashboards of this repository. They cannot be edited in the browser: change monitoring/grafana/board, then
# run monitoring/grafana/make-dashboards.py.
apiVersion: 1

providers:
  - name: hedgehog
    folder: HedgehogDB
    folderUid: hedgehogdb
    type: file
    disableDeletion: true
    allowUiUpdates: false
    updateIntervalSeconds: 10
    options:
      path: ${DASHBOARDS}
