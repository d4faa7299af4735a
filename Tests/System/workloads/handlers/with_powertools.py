"""A handler as it runs at AWS, with the parser, the batch processor and the logger of Powertools."""

import os

from aws_lambda_powertools import Logger
from aws_lambda_powertools.utilities.batch import BatchProcessor, EventType, process_partial_response
from aws_lambda_powertools.utilities.parser import parse
from aws_lambda_powertools.utilities.parser.models import DynamoDBStreamModel, DynamoDBStreamRecordModel
from scripted import is_corrected, note

processor = BatchProcessor(EventType.DynamoDBStreams, model=DynamoDBStreamRecordModel)


def take(record):
    image = record.dynamodb.NewImage or record.dynamodb.OldImage
    if "fault" in image and not is_corrected():
        raise ValueError(f"no address in {image}")
    note(parsed=[record.eventName, int(image["n"]), record.userIdentity and record.userIdentity.principalId])


@Logger().inject_lambda_context
def handler(event, context):
    first = parse(event, DynamoDBStreamModel).Records[0]
    note(source=[first.awsRegion, first.eventSourceARN, context.function_name], environment=dict(os.environ),
         time_left=context.get_remaining_time_in_millis())
    return process_partial_response(event, take, processor, context)
