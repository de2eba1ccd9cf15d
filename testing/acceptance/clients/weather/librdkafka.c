// The librdkafka client for the fault injection test. See RecordTracker.java for the output format.
#include <errno.h>
#include <poll.h>
#include <pthread.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>
#include "rdkafka.h"

enum { PARTITIONS = 3, WRITE_EVERY_MS = 500, COMMIT_EVERY_MS = 1000 };

static volatile bool ended;

static void say(const char *format, ...) {
  va_list arguments;
  va_start(arguments, format);
  flockfile(stdout);
  vprintf(format, arguments);
  putchar('\n');
  fflush(stdout);
  funlockfile(stdout);
  va_end(arguments);
}

static long now_ms(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

static void set(rd_kafka_conf_t *conf, const char *name, const char *value) {
  char error[256];
  if (rd_kafka_conf_set(conf, name, value, error, sizeof error) != RD_KAFKA_CONF_OK) {
    say("%s", error);
    exit(1);
  }
}

static rd_kafka_t *client(rd_kafka_type_t type, rd_kafka_conf_t *conf) {
  char error[256];
  set(conf, "bootstrap.servers", getenv("BOOTSTRAP"));
  set(conf, "client.id", getenv("CLIENT_ID"));
  rd_kafka_t *made = rd_kafka_new(type, conf, error, sizeof error);
  if (made == NULL) {
    say("%s", error);
    exit(1);
  }
  return made;
}

static void on_delivery(rd_kafka_t *producer, const rd_kafka_message_t *message, void *opaque) {
  (void)producer;
  (void)opaque;
  if (message->err)
    say("not written: %.*s %s", (int)message->len, (char *)message->payload, rd_kafka_err2str(message->err));
  else
    say("acked %.*s", (int)message->len, (char *)message->payload);
}

static void *write_records(void *unused) {
  rd_kafka_conf_t *conf = rd_kafka_conf_new();
  set(conf, "enable.idempotence", "true");
  rd_kafka_conf_set_dr_msg_cb(conf, on_delivery);
  rd_kafka_t *producer = client(RD_KAFKA_PRODUCER, conf);
  for (int number = 0; !ended; number++) {
    for (int partition = 0; partition < PARTITIONS; partition++) {
      char value[32];
      int length = snprintf(value, sizeof value, "%d-%d", partition, number);
      rd_kafka_resp_err_t error =
          rd_kafka_producev(producer, RD_KAFKA_V_TOPIC(getenv("TOPIC")), RD_KAFKA_V_PARTITION(partition),
                            RD_KAFKA_V_VALUE(value, length), RD_KAFKA_V_MSGFLAGS(RD_KAFKA_MSG_F_COPY), RD_KAFKA_V_END);
      if (error) say("not written: %s %s", value, rd_kafka_err2str(error));
    }
    for (long until = now_ms() + WRITE_EVERY_MS; now_ms() < until;) rd_kafka_poll(producer, 50);
  }
  rd_kafka_flush(producer, 10000);
  rd_kafka_destroy(producer);
  return unused;
}

static void commit(rd_kafka_t *consumer) {
  rd_kafka_topic_partition_list_t *positions;
  rd_kafka_assignment(consumer, &positions);
  rd_kafka_position(consumer, positions);
  // Skip partitions from which nothing has been consumed since their assignment.
  for (int i = positions->cnt - 1; i >= 0; i--)
    if (positions->elems[i].offset < 0) rd_kafka_topic_partition_list_del_by_idx(positions, i);
  if (positions->cnt > 0) {
    rd_kafka_resp_err_t error = rd_kafka_commit(consumer, positions, 0);
    if (error) say("not committed: %s", rd_kafka_err2str(error));
    // A deleted partition does not prevent the others from being committed.
    bool completed = !error || error == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART;
    for (int i = 0; i < positions->cnt && completed; i++) {
      rd_kafka_topic_partition_t *each = &positions->elems[i];
      if (!each->err) say("committed %s %d %ld", each->topic, each->partition, (long)each->offset);
    }
  }
  rd_kafka_topic_partition_list_destroy(positions);
}

static void *read_records(void *unused) {
  rd_kafka_conf_t *conf = rd_kafka_conf_new();
  set(conf, "group.id", getenv("GROUP"));
  set(conf, "enable.auto.commit", "false");
  set(conf, "auto.offset.reset", "earliest");
  rd_kafka_t *consumer = client(RD_KAFKA_CONSUMER, conf);
  rd_kafka_poll_set_consumer(consumer);
  rd_kafka_topic_partition_list_t *topics = rd_kafka_topic_partition_list_new(2);
  rd_kafka_topic_partition_list_add(topics, getenv("TOPIC"), RD_KAFKA_PARTITION_UA);
  rd_kafka_topic_partition_list_add(topics, getenv("DOOMED"), RD_KAFKA_PARTITION_UA);
  rd_kafka_subscribe(consumer, topics);
  rd_kafka_topic_partition_list_destroy(topics);
  for (long committed = now_ms(); !ended;) {
    rd_kafka_message_t *message = rd_kafka_consumer_poll(consumer, 100);
    if (message != NULL) {
      if (message->err)
        say("completed: %s", rd_kafka_message_errstr(message));
      else
        say("read %s %d %ld %.*s", rd_kafka_topic_name(message->rkt), message->partition, (long)message->offset,
            (int)message->len, (char *)message->payload);
      rd_kafka_message_destroy(message);
    }
    if (now_ms() - committed > COMMIT_EVERY_MS) {
      commit(consumer);
      committed = now_ms();
    }
  }
  rd_kafka_consumer_close(consumer);
  rd_kafka_destroy(consumer);
  return unused;
}

int main(void) {
  pthread_t writer, reader;
  pthread_create(&writer, NULL, write_records, NULL);
  pthread_create(&reader, NULL, read_records, NULL);
  while (getchar() != EOF) {
  }
  ended = true;
  pthread_join(writer, NULL);
  pthread_join(reader, NULL);
  return 0;
}
