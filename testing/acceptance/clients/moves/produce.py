"""produce.py librdkafka|kafka-python BOOTSTRAP TOPIC [KEY=VALUE…]: a producer for moves.py."""

import sys


def with_librdkafka(bootstrap, topic, settings):
    from confluent_kafka import Producer

    def report(error, message):
        if error:
            print(message.value().decode(), error.name())

    producer = Producer({"bootstrap.servers": bootstrap, "on_delivery": report, **settings})
    for line in sys.stdin.buffer:
        while len(producer) >= 100_000:  # the capacity of its queue
            producer.poll(0.01)
        producer.produce(topic, key=line, value=line.strip())
        producer.poll(0)
    producer.flush()


def with_kafka_python(bootstrap, topic, settings):
    from kafka import KafkaProducer

    producer = KafkaProducer(bootstrap_servers=bootstrap.split(","), **settings)
    for line in sys.stdin.buffer:
        producer.send(topic, key=line, value=line.strip()).add_errback(print, int(line))
    producer.close()


library = {"librdkafka": with_librdkafka, "kafka-python": with_kafka_python}[sys.argv[1]]
library(sys.argv[2], sys.argv[3], dict(setting.split("=", 1) for setting in sys.argv[4:]))
