// Uses the AWS SDK for Go on the table that its argument names. test_clients.py compares what it prints.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/dynamodb"
	"github.com/aws/aws-sdk-go-v2/service/dynamodb/types"
	"github.com/aws/smithy-go/logging"
)

type item = map[string]types.AttributeValue

func must[T any](result T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return result
}

func number(value int) types.AttributeValue {
	return &types.AttributeValueMemberN{Value: fmt.Sprint(value)}
}

func credentials(context.Context) (aws.Credentials, error) {
	return aws.Credentials{
		AccessKeyID: os.Getenv("AWS_ACCESS_KEY_ID"), SecretAccessKey: os.Getenv("AWS_SECRET_ACCESS_KEY"),
	}, nil
}

func main() {
	ctx, table, key := context.Background(), aws.String(os.Args[1]), aws.String("p")
	client := dynamodb.New(dynamodb.Options{
		Region:           os.Getenv("AWS_DEFAULT_REGION"),
		EndpointResolver: dynamodb.EndpointResolverFromURL(os.Getenv("AWS_ENDPOINT_URL")),
		Credentials:      aws.CredentialsProviderFunc(credentials),
		Logger:           logging.NewStandardLogger(os.Stderr),
	})
	must(client.CreateTable(ctx, &dynamodb.CreateTableInput{
		TableName: table, BillingMode: types.BillingModePayPerRequest,
		KeySchema:            []types.KeySchemaElement{{AttributeName: key, KeyType: "HASH"}},
		AttributeDefinitions: []types.AttributeDefinition{{AttributeName: key, AttributeType: "N"}},
	}))
	describe := &dynamodb.DescribeTableInput{TableName: table}
	must(dynamodb.NewTableExistsWaiter(client).WaitForOutput(ctx, describe, time.Minute))

	put := &dynamodb.PutItemInput{TableName: table, ConditionExpression: aws.String("attribute_not_exists(p)")}
	for p := 0; p < 5; p++ {
		put.Item = item{"p": number(p), "n": number(40)}
		must(client.PutItem(ctx, put))
	}
	_, err := client.PutItem(ctx, put)
	fmt.Println("false condition:", errors.As(err, new(*types.ConditionalCheckFailedException)))

	updated := must(client.UpdateItem(ctx, &dynamodb.UpdateItemInput{
		TableName: table, Key: item{"p": number(0)}, UpdateExpression: aws.String("ADD n :n"),
		ExpressionAttributeValues: item{":n": number(2)}, ReturnValues: types.ReturnValueAllNew,
	}))
	fmt.Println("sum:", updated.Attributes["n"].(*types.AttributeValueMemberN).Value)

	pages := dynamodb.NewScanPaginator(client, &dynamodb.ScanInput{TableName: table, Limit: aws.Int32(2)})
	for pages.HasMorePages() {
		fmt.Println("page:", len(must(pages.NextPage(ctx)).Items))
	}

	must(client.DeleteTable(ctx, &dynamodb.DeleteTableInput{TableName: table}))
	_, err = client.DescribeTable(ctx, describe)
	fmt.Println("missing table:", errors.As(err, new(*types.ResourceNotFoundException)))
}
