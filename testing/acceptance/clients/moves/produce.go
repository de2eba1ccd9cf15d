// produce kafka-go|sarama BOOTSTRAP TOPIC: a producer for moves.py, with its library's defaults.
package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"strings"

	"github.com/IBM/sarama"
	"github.com/segmentio/kafka-go"
)

func main() {
	lines := make(chan string, 100000)
	go func() {
		for input := bufio.NewScanner(os.Stdin); input.Scan(); {
			lines <- input.Text()
		}
		close(lines)
	}()
	brokers, topic := strings.Split(os.Args[2], ","), os.Args[3]
	if os.Args[1] == "sarama" {
		withSarama(brokers, topic, lines)
	} else {
		withKafkaGo(brokers, topic, lines)
	}
}

func withKafkaGo(brokers []string, topic string, lines chan string) {
	writer := &kafka.Writer{Addr: kafka.TCP(brokers...), Topic: topic}
	defer writer.Close()
	for first := range lines {
		// A call blocks for up to a second, so it takes all records that have arrived.
		messages := []kafka.Message{{Value: []byte(first)}}
		for waiting := len(lines); waiting > 0; waiting-- {
			messages = append(messages, kafka.Message{Value: []byte(<-lines)})
		}
		err := writer.WriteMessages(context.Background(), messages...)
		var each kafka.WriteErrors
		isPartial := errors.As(err, &each)
		for i, message := range messages {
			if isPartial {
				err = each[i]
			}
			if err != nil {
				fmt.Println(string(message.Value), err)
			}
		}
	}
}

func withSarama(brokers []string, topic string, lines chan string) {
	producer, err := sarama.NewAsyncProducer(brokers, nil)
	if err != nil {
		log.Fatal(err)
	}
	go func() {
		for line := range lines {
			producer.Input() <- &sarama.ProducerMessage{Topic: topic, Key: sarama.StringEncoder(line), Value: sarama.StringEncoder(line)}
		}
		producer.AsyncClose()
	}()
	for failure := range producer.Errors() {
		fmt.Println(failure.Msg.Value, failure.Err)
	}
}
