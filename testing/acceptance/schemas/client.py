"""Writes or reads one record in each topic with Confluent's Python serializers; see run."""

import json
import os
import sys
from pathlib import Path

import customer_pb2
import order_pb2
from confluent_kafka import Consumer, Producer, TopicPartition
from confluent_kafka import schema_registry as sr
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import json_format

CUSTOMER = {"name": "김하나", "city": "Seoul"}
VALUES = {"customer": CUSTOMER, "order": {"customer": CUSTOMER, "amount": 42}}
MESSAGES = {"customer": customer_pb2.Customer, "order": order_pb2.Order}

kafka = {"bootstrap.servers": os.environ["BOOTSTRAP"], "log_level": 4}
settings = {"url": os.environ["REGISTRY"]}
if "CA" in os.environ:
    user, password = os.environ["LOGIN"].split(":", 1)
    kafka |= {"security.protocol": "SASL_SSL", "ssl.ca.location": os.environ["CA"], "sasl.mechanism": "SCRAM-SHA-512"}
    kafka |= {"sasl.username": user, "sasl.password": password}
    settings |= {"ssl.ca.location": os.environ["CA"], "basic.auth.user.info": os.environ["LOGIN"]}
registry = sr.SchemaRegistryClient(settings)


def schema(form, kind):
    suffix, name = ("avsc", "shop.Customer") if form == "avro" else ("json", "customer.json")
    references = []
    if kind == "order":
        registry.register_schema(f"customer.{suffix}", schema(form, "customer"))
        references = [sr.SchemaReference(name, f"customer.{suffix}", 1)]
    return sr.Schema((Path(os.environ["FILES"]) / f"{kind}.{suffix}").read_text(), form.upper(), references)


def deserialize(form, kind, value, context):
    if form == "protobuf":
        return json_format.MessageToDict(ProtobufDeserializer(MESSAGES[kind], {}, registry)(value, context))
    if form == "avro":
        return AvroDeserializer(registry)(value, context)
    return JSONDeserializer(None, schema_registry_client=registry)(value, context)


def write(topic):
    _, form, kind, place = topic.split("-")
    conf = {"schema.id.serializer": sr.header_schema_id_serializer} if place == "header" else {}
    value = VALUES[kind]
    if form == "protobuf":
        serializer = ProtobufSerializer(MESSAGES[kind], registry, conf)
        value = json_format.ParseDict(value, MESSAGES[kind]())
    elif form == "avro":
        serializer = AvroSerializer(registry, schema(form, kind), conf=conf)
    else:
        serializer = JSONSerializer(schema(form, kind), registry, conf=conf)
    context = SerializationContext(topic, MessageField.VALUE, [])
    data = serializer(value, context)
    assert bool(context.headers) == (place == "header")
    # An application that also consumes finds the registration's response in its cache.
    assert deserialize(form, kind, data, context) == VALUES[kind]
    producer.produce(topic, data, headers=context.headers)


mode, *topics = sys.argv[1:]
if mode == "write":
    producer = Producer(kafka)
    for each in topics:
        write(each)
    sys.exit(producer.flush(30))
consumer = Consumer(kafka | {"group.id": "python", "enable.auto.commit": False})
consumer.assign([TopicPartition(each, 0, 0) for each in topics])
for _ in topics:
    record = consumer.poll(30)
    _, form, kind, _ = record.topic().split("-")
    context = SerializationContext(record.topic(), MessageField.VALUE, record.headers())
    print(record.topic(), json.dumps(deserialize(form, kind, record.value(), context), ensure_ascii=False))
