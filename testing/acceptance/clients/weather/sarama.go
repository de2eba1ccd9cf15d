// The Sarama client for the fault injection test. See RecordTracker.java for the output format.
package main

import (
	"context"
	"fmt"
	"io"
	"log"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/IBM/sarama"
)

const (
	partitions  = 3
	writeEvery  = 500 * time.Millisecond
	commitEvery = time.Second
)

var (
	topic     = os.Getenv("TOPIC")
	doomed    = os.Getenv("DOOMED")
	group     = os.Getenv("GROUP")
	bootstrap = strings.Split(os.Getenv("BOOTSTRAP"), ",")
	speaking  sync.Mutex
)

func say(format string, arguments ...any) {
	speaking.Lock()
	defer speaking.Unlock()
	fmt.Printf(format+"\n", arguments...)
}

func settings(clientID string) *sarama.Config {
	config := sarama.NewConfig()
	config.ClientID = clientID
	config.Version = sarama.MaxVersion
	return config
}

// must exits the process on an error. It is used for errors that a retry cannot fix.
func must[T any](made T, err error) T {
	if err != nil {
		say("it ended: %v", err)
		os.Exit(1)
	}
	return made
}

func write(ended context.Context) {
	config := settings(os.Getenv("CLIENT_ID"))
	config.Producer.Idempotent = true
	config.Producer.RequiredAcks = sarama.WaitForAll
	config.Net.MaxOpenRequests = 1
	config.Producer.Partitioner = sarama.NewManualPartitioner
	config.Producer.Return.Successes = true
	// By default Sarama gives up after three attempts within 300 ms, which is shorter than a leader change.
	config.Producer.Retry.Max = 1000
	config.Producer.Retry.BackoffFunc = sarama.NewExponentialBackoff(100*time.Millisecond, time.Second)
	producer := must(sarama.NewAsyncProducer(bootstrap, config))
	var results sync.WaitGroup
	results.Add(2)
	go func() {
		defer results.Done()
		for message := range producer.Successes() {
			say("acked %s", message.Metadata)
		}
	}()
	go func() {
		defer results.Done()
		for failed := range producer.Errors() {
			say("not written: %s %v", failed.Msg.Metadata, failed.Err)
		}
	}()
	for number := 0; ended.Err() == nil; number++ {
		for partition := range int32(partitions) {
			value := fmt.Sprintf("%d-%d", partition, number)
			producer.Input() <- &sarama.ProducerMessage{
				Topic: topic, Partition: partition, Value: sarama.StringEncoder(value), Metadata: value}
		}
		time.Sleep(writeEvery)
	}
	producer.AsyncClose()
	results.Wait()
}

// A reader commits its offsets and fetches them from the coordinator, because Commit() does not report the result.
type reader struct {
	observer sarama.Client
	admin    sarama.ClusterAdmin
}

func (r reader) Setup(session sarama.ConsumerGroupSession) error {
	go func() {
		for {
			select {
			case <-session.Context().Done():
				return
			case <-time.After(commitEvery):
				session.Commit()
				r.tellCommitted()
			}
		}
	}()
	return nil
}

func (r reader) Cleanup(session sarama.ConsumerGroupSession) error {
	session.Commit()
	return nil
}

func (r reader) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for {
		select {
		case <-session.Context().Done():
			return nil
		case message, open := <-claim.Messages():
			if !open {
				return nil
			}
			say("read %s %d %d %s", message.Topic, message.Partition, message.Offset, message.Value)
			session.MarkMessage(message, "")
		}
	}
}

func (r reader) tellCommitted() {
	offsets, err := r.admin.ListConsumerGroupOffsets(group, map[string][]int32{topic: {0, 1, 2}})
	if err != nil {
		_ = r.observer.RefreshCoordinator(group)
		return
	}
	for partition, block := range offsets.Blocks[topic] {
		if block.Err == sarama.ErrNoError && block.Offset >= 0 {
			say("committed %s %d %d", topic, partition, block.Offset)
		}
	}
}

func read(ended context.Context) {
	config := settings(os.Getenv("CLIENT_ID"))
	config.Consumer.Offsets.AutoCommit.Enable = false
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	config.Consumer.Return.Errors = true
	// Use a different client ID, so that its requests are not counted and its connections are not disrupted.
	observer := must(sarama.NewClient(bootstrap, settings("observer")))
	handler := reader{observer, must(sarama.NewClusterAdminFromClient(observer))}
	members := must(sarama.NewConsumerGroup(bootstrap, group, config))
	var errorReader sync.WaitGroup
	errorReader.Add(1)
	go func() {
		defer errorReader.Done()
		for err := range members.Errors() {
			say("error: %v", err)
		}
	}()
	for ended.Err() == nil {
		if err := members.Consume(ended, []string{topic, doomed}, handler); err != nil {
			say("rejoining: %v", err)
			time.Sleep(time.Second)
		}
	}
	_ = members.Close()
	errorReader.Wait()
	_ = handler.admin.Close()
}

func main() {
	sarama.Logger = log.New(os.Stderr, "", log.LstdFlags|log.Lmicroseconds)
	ended, end := context.WithCancel(context.Background())
	var both sync.WaitGroup
	both.Add(2)
	go func() { defer both.Done(); write(ended) }()
	go func() { defer both.Done(); read(ended) }()
	_, _ = io.Copy(io.Discard, os.Stdin)
	end()
	both.Wait()
}
