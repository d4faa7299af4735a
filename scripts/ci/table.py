"""The checks that CI runs after its core, as far as its time allows, and the areas of the code that they cover."""

from enum import Enum
from typing import NamedTuple


class Area(Enum):
    """Each value is a pattern that matches somewhere in the paths of the area's files."""

    ACCESS = r"^Sources/(Authentication|Gateway|TLS)/|^scripts/certificates"
    BACKUPS = r"^Sources/.*(Archive|Backup|Restore|Snapshot)"
    COMMANDS = r"^Sources/(Control|hedgehogctl)/"
    CONSOLE = r"^Sources/CConsole/"
    DYNAMO = r"^Sources/(Attributes|DynamoAPI)/"
    FEED = r"^Sources/.*(Feed|Watch)"
    HISTORY = r"^Sources/(Recording|HedgehogNode/History)/"
    HTTP = r"^Sources/(HTTP|HTTPClient|HTTPServer|Reactor)/"
    IMPORTS = r"^Sources/(Compression/|.*(Import|Export))"
    INDEXES = r"^Sources/.*(Index|Expir|Backfill|Query|Scan|Pager)"
    MANUAL = r"^(README\.md|docs/(guide|operations)/|examples/)"
    MEMBERS = r"^Sources/(Cluster|Maintenance/(Change|Recovery)|Replication/(Member|Membership|Placement))/"
    NATIVE = r"^Sources/(Document|Items|RESTAPI|HedgehogNode/API)/"
    PACKAGING = r"^(packaging/|Makefile|scripts/(cluster|install)|Sources/(hedgehogdb|Settings)/)"
    QUORUMS = r"^Sources/Replication/(Admission|Coordinator|Peers|Replica|Time)/"
    REPAIR = r"^Sources/(Maintenance/(AntiEntropy|Purge)|Replication/Hints)/"
    SIMULATION = r"^(Tests/Simulation/|Sources/Model/PlantedFault)"
    STORAGE = r"^Sources/(Storage|CMemtable|CRecovery|CTableFile)/"
    STREAMS = r"^Sources/.*/Streams/"
    TELEMETRY = r"^(monitoring/|Sources/(Observability|Telemetry|HedgehogNode/(Health|Metrics))/)"
    TRANSACTIONS = r"^Sources/.*Transact"
    WIRE = r"^(Sources/Model/(Messages|Wire)|Tests/Fuzz)/"


class Check(NamedTuple):
    """`name` has the arguments of make. `command` replaces that call of make; NUMBER in it varies from run to run."""

    name: str
    areas: tuple[Area, ...]
    command: str = ""

    @property
    def target(self) -> str:
        return self.name.split()[0]


# Such a command gets a processor only while no other check needs it.
IDLE = "chrt --idle 0"

# Most lanes run side by side. LOAD_FOLDER= keeps the stores of a check on a real disk.
LANES: dict[str, list[Check]] = {
    # These keep a core busy, or use fixed ports, so no two of them run at once.
    "busy": [
        Check("crash-test ROUNDS=5 LOAD_FOLDER=", (Area.STORAGE,)),
        Check("container SECONDS=10 LOAD_FOLDER=", (Area.PACKAGING,)),
        Check("installed LOAD_FOLDER=", (Area.PACKAGING,)),
        Check("package-test", (Area.PACKAGING,)),
        Check("manual", (Area.MANUAL, Area.COMMANDS)),
        Check("first-steps ACCESS=1", (Area.MANUAL, Area.PACKAGING)),
        Check("cluster-script", (Area.PACKAGING,)),
        Check("rolling-restart", (Area.MEMBERS, Area.HTTP)),
        Check("causes", (Area.TELEMETRY,)),
        Check("used-streams", (Area.STREAMS,)),
        Check("trace-budgets REQUESTS=100000", (Area.TELEMETRY,)),
        Check("api-rules", (Area.NATIVE, Area.DYNAMO)),
        Check("repair-cost ITEMS=50000", (Area.REPAIR,)),
        Check("scan-cost ITEMS=10000 TABLES=200", (Area.INDEXES,)),
        Check("memory-budget FACTOR=2 SECONDS=3", (Area.STORAGE,)),
        Check("backup SIZES=1,3", (Area.BACKUPS,)),
        Check("user-files ROWS=100000", (Area.IMPORTS,)),
        Check("bulk-import ITEMS=50000", (Area.IMPORTS,)),
        Check("dynamodb-clients", (Area.DYNAMO,)),
        Check("dynamodb-differential REQUESTS=2000", (Area.DYNAMO,)),
        Check("tls-test HANDSHAKES=200 TIMED=0", (Area.ACCESS,)),
        Check("guesses COUNT=20000 SAMPLES=1000", (Area.ACCESS,)),
        Check("large-bodies", (Area.HTTP,)),
        Check("heavy-clients", (Area.HTTP, Area.NATIVE)),
        Check("pasts ITEMS=10000", (Area.INDEXES,)),
        Check("examples", (Area.MANUAL,)),
        Check("browser", (Area.ACCESS,)),
        Check("console PICTURES=.build/pictures", (Area.CONSOLE,)),
        Check("check-metrics REQUESTS=20000", (Area.TELEMETRY,)),
        Check("check-openapi EXAMPLES=30 SECONDS=60 SEED=1", (Area.NATIVE,)),
    ],
    # These kill, freeze and cut off nodes under a moderate load.
    "faults": [
        Check("fault-test FAULTS=4 PROFILE=grace", (Area.REPAIR,)),
        Check("fault-test FAULTS=4 ACCESS=1", (Area.ACCESS,)),
        Check("disk-loss ROUNDS=3", (Area.MEMBERS,)),
        Check("change-test ROUNDS=1", (Area.MEMBERS,)),
        Check("change-faults ROUNDS=1", (Area.MEMBERS,)),
        Check("index-faults FAULTS=7", (Area.INDEXES,)),
        Check("changes-faults FAULTS=6", (Area.FEED,)),
        Check("transaction-faults FAULTS=4 BACKUPS=8", (Area.TRANSACTIONS, Area.BACKUPS)),
        Check("transaction-outages", (Area.TRANSACTIONS,)),
        Check("stream-faults FAULTS=4", (Area.STREAMS,)),
        Check("stream-losses", (Area.STREAMS, Area.MEMBERS)),
        Check("increments ROUNDS=2 CREATIONS=20 CONTENTION=8", (Area.QUORUMS,)),
        Check("rot ROUNDS=2 ITEMS=3000", (Area.STORAGE, Area.REPAIR)),
        Check("deletes COUNT=10000", (Area.REPAIR,)),
        Check("restored-copies ORDERS=1", (Area.MEMBERS,)),
        Check("slips", (Area.HISTORY, Area.INDEXES, Area.MEMBERS, Area.PACKAGING)),
        Check("rescue", (Area.MEMBERS,)),
        Check("bad-moments", (Area.MEMBERS,)),
        Check("zone-loss", (Area.MEMBERS, Area.QUORUMS)),
        Check("rare-moments", (Area.MEMBERS, Area.QUORUMS)),
        Check("local-answers", (Area.QUORUMS, Area.NATIVE)),
        Check("backup-claims", (Area.BACKUPS,)),
        Check("archive-faults SECONDS=45 EVERY=2", (Area.BACKUPS,)),
    ],
    # These mostly wait.
    "waiting": [
        Check("disk-states MEBIBYTES=24 LOAD_FOLDER=", (Area.STORAGE,)),
        Check("skew PAIRS=50", (Area.QUORUMS,)),
        Check("own-writes COUNT=500", (Area.QUORUMS,)),
        Check("indexes", (Area.INDEXES,)),
        Check("dynamodb", (Area.DYNAMO,)),
        Check("events", (Area.HISTORY, Area.TELEMETRY, Area.ACCESS)),
        Check("dynamodb-access", (Area.DYNAMO, Area.ACCESS)),
        Check("changes", (Area.FEED,)),
        Check("changes-commands", (Area.FEED,)),
        Check("host-names LIMIT=60", (Area.MEMBERS,)),
        Check("outcomes", (Area.NATIVE, Area.COMMANDS)),
        Check("reloads", (Area.ACCESS,)),
        Check("cli LIMIT=30", (Area.COMMANDS,)),
        Check("collapsed-paths", (Area.HTTP,)),
        Check("environments", (Area.PACKAGING,)),
        Check("doctor", (Area.TELEMETRY,)),
        Check("drills PATIENT=1 CASE=other_secret,other_setting,old_authority", (Area.TELEMETRY,)),
        Check("evidence", (Area.TELEMETRY,)),
        Check("recorder", (Area.HISTORY,)),
        Check("last-night", (Area.HISTORY, Area.TELEMETRY)),
        Check("history", (Area.HISTORY, Area.TELEMETRY)),
        Check("true-views", (Area.TELEMETRY,)),
        Check("returns", (Area.REPAIR, Area.HTTP)),
        Check("transactions", (Area.TRANSACTIONS, Area.BACKUPS)),
        Check("undo", (Area.BACKUPS,)),
        Check("archive-test", (Area.BACKUPS,)),
        Check("archive-slips", (Area.BACKUPS,)),
        Check("archive-remote ROUNDS=4", (Area.BACKUPS,)),
        Check("streams", (Area.STREAMS,)),
        Check("stream-shards", (Area.STREAMS,)),
        Check("idle-tables", (Area.STREAMS,)),
        Check("equal-requests", (Area.TRANSACTIONS, Area.NATIVE)),
        Check("full-disks", (Area.STORAGE, Area.QUORUMS)),
        Check("slow-disks", (Area.STORAGE,)),
        Check("package-check", (Area.PACKAGING,)),
    ],
    # These fail if a node lacks a processor for a second, so no other lane runs beside them.
    "alone": [
        Check("check-monitoring", (Area.TELEMETRY,)),
        Check("check-tracing SPANS=20000", (Area.TELEMETRY,)),
        Check("failover FREEZE_SECONDS=5", (Area.HTTP, Area.PACKAGING)),
        Check("zone-failure TRANSFERS=10", (Area.PACKAGING,)),
        Check("race-test SECONDS=30", (Area.HISTORY, Area.HTTP, Area.STORAGE)),
    ],
    # These need a build of their own.
    "builds": [
        Check("mutants", (Area.SIMULATION,), f"{IDLE} make mutants SAMPLE=NUMBER"),
        Check("fuzz", (Area.HISTORY, Area.HTTP, Area.WIRE, Area.IMPORTS, Area.DYNAMO),
              f"{IDLE} scripts/fuzz --build-only && make fuzz SECONDS=35"),
    ],
}

# These system tests take too long, or need the whole machine. Only `make check-all` runs them.
NEVER: set[str] = {"change-cost", "further-drills", "healthy-use", "million", "outage", "overload", "overwrites",
                   "scrape-cost", "slow-clients", "soak"}
