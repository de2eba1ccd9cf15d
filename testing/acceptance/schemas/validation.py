"""Tests topics that validate records, with Confluent's Python client; see run.

evolve: writes transactions while the schema changes, with an invalid record in every third.
judge:  damages records at random, and compares the brokers' verdicts with those of independent decoders.
"""

import io
import json
import os
import random
import subprocess
import sys
from collections import Counter
from collections.abc import Callable

import fastavro
import jsonschema
import order_pb2
from confluent_kafka import KafkaError, KafkaException, Producer
from confluent_kafka import schema_registry as sr
from confluent_kafka.schema_registry.avro import AvroSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf.message import Message
from google.protobuf.unknown_fields import UnknownFieldSet

KAFKA = {"bootstrap.servers": os.environ["BOOTSTRAP"], "log_level": 0}
MUTATIONS = int(os.environ.get("MUTATIONS", "1000"))
registry = sr.SchemaRegistryClient({"url": os.environ["REGISTRY"]})

AVRO = {
    "type": "record",
    "name": "R",
    "fields": [
        {"name": "total", "type": "long"},
        {"name": "note", "type": ["null", "string"]},
        {"name": "state", "type": {"type": "enum", "name": "S", "symbols": ["NEW", "PAID"]}},
        {"name": "tags", "type": {"type": "array", "items": "string"}},
        {"name": "prices", "type": {"type": "map", "values": "double"}},
    ],
}
JSON = {
    "type": "object",
    "additionalProperties": False,
    "required": ["total", "state"],
    "properties": {
        "total": {"type": "integer", "minimum": 0, "maximum": 50_000},
        "note": {"type": ["string", "null"], "maxLength": 4},
        "state": {"enum": ["NEW", "PAID"]},
        "tags": {"type": "array", "items": {"type": "string", "pattern": "^[a-z]+$"}, "uniqueItems": True},
        "prices": {"type": "object", "additionalProperties": {"type": "number"}},
    },
}
VALUE = {"total": 4200, "note": "김하나", "state": "PAID", "tags": ["tea", "sea"], "prices": {"a": 1.5}}


def dure(*arguments: str) -> str:
    command = [os.environ["DURE"], *arguments, "-b", os.environ["BOOTSTRAP"]]
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout


def evolve() -> None:
    dure("topic", "create", "evolving", "-p", "3", "-c", "record.rule=value.total >= 0")
    producer = Producer(KAFKA | {"transactional.id": "evolving", "compression.type": "zstd"})
    producer.init_transactions()
    context = SerializationContext("evolving", MessageField.VALUE)

    def commit(values: list[bytes]) -> set[int]:
        """Returns the errors of the records, after which the transaction is aborted."""
        errors: set[int] = set()
        producer.begin_transaction()
        try:
            for key, value in enumerate([*values, None]):
                producer.produce("evolving", value, str(key), on_delivery=lambda it, _: it and errors.add(it.code()))
            producer.commit_transaction()
        except KafkaException as failure:
            producer.abort_transaction()
            errors.add(failure.args[0].code())
        return errors

    for version in range(12):
        added = [{"name": f"new{it}", "type": "int", "default": 0} for it in range(version)]
        serialize = AvroSerializer(registry, json.dumps(AVRO | {"fields": AVRO["fields"] + added}))
        values = [serialize(VALUE | {"total": it}, context) for it in range(500)]
        if version % 3 == 1:
            values[400] = serialize(VALUE | {"total": -1}, context)
            assert KafkaError.INVALID_RECORD in commit(values)
        elif errors := commit(values):
            # librdkafka can skip the sequence numbers of a rejected batch, and recovers with one more abort.
            assert version % 3 == 2 and KafkaError.OUT_OF_ORDER_SEQUENCE_NUMBER in errors, errors
            assert not commit(values)
    assert len(dure("consume", "evolving", "-n", str(8 * 501), "--format", "%o").split()) == 8 * 501
    assert dure("consume", "evolving", "-e", "--where", "value.total < 0", "--uncommitted") == ""


def read_avro(data: bytes) -> None:
    """fastavro takes a negative index or length from the end, so the value must also be written back."""
    stream = io.BytesIO(data)
    value = fastavro.schemaless_reader(stream, AVRO)
    assert not stream.read()
    written = io.BytesIO()
    fastavro.schemaless_writer(written, AVRO, value)
    if written.getvalue() != data:
        raise Undecided


def require_declared_types(message: Message) -> None:
    """Google's decoder hides a field with another wire type than the declared one among the unknown fields."""
    assert not any(it.field_number in message.DESCRIPTOR.fields_by_number for it in UnknownFieldSet(message))
    for _, value in message.ListFields():
        if isinstance(value, Message):
            require_declared_types(value)


def read_json(data: bytes) -> None:
    jsonschema.validate(json.loads(data.decode()), JSON)


class Undecided(Exception):
    """The decoder accepts more than the format's specification does."""


def mutate(data: bytes, rng: random.Random) -> bytes:
    at = rng.randrange(len(data))
    byte = bytes([rng.choice([rng.randrange(256), rng.choice(data), data[at] ^ 1 << rng.randrange(8)])])
    return rng.choice([data[:at], data[:at] + byte + data[at:], data[:at] + byte + data[at + 1 :], data[:at] + data[at + 1 :]])


def judge(topic: str, prefix: bytes, body: bytes, read: Callable[[bytes], object]) -> int:
    dure("topic", "create", topic, "-p", "1", "-c", "schema.validation=reject")
    producer = Producer(KAFKA | {"batch.num.messages": 1})
    rng = random.Random(topic)
    verdicts: Counter[str] = Counter()

    def compare(error: KafkaError | None, data: bytes) -> None:
        assert error is None or error.code() == KafkaError.INVALID_RECORD, error
        try:
            read(data)
            expected = "valid"
        except Undecided:
            expected = "undecided"
        except Exception:  # each decoder has many kinds
            expected = "invalid"
        if expected == ("valid" if error else "invalid"):
            print(f"{topic}: only the decoder finds {data!r} {expected}", file=sys.stderr)
            expected = "different"
        verdicts[expected] += 1

    for data in [body] + [mutate(body, rng) for _ in range(MUTATIONS)]:
        producer.produce(topic, prefix + data, on_delivery=lambda error, _, sent=data: compare(error, sent))
    producer.flush()
    print(topic, dict(verdicts), file=sys.stderr)
    assert verdicts["valid"] and verdicts["invalid"]
    return verdicts["different"]


def judge_all() -> int:
    avro = AvroSerializer(registry, json.dumps(AVRO))(VALUE, SerializationContext("avro", MessageField.VALUE))
    order = order_pb2.Order(customer={"name": "김하나", "city": "Seoul"}, amount=4200)
    proto = ProtobufSerializer(order_pb2.Order, registry)(order, SerializationContext("proto", MessageField.VALUE))
    json_id = registry.register_schema("json-value", sr.Schema(json.dumps(JSON), "JSON"))
    return (
        judge("avro", avro[:5], avro[5:], read_avro)
        + judge("proto", proto[:6], proto[6:], lambda it: require_declared_types(order_pb2.Order.FromString(it)))
        + judge("json", json_id.to_bytes(5), json.dumps(VALUE, ensure_ascii=False).encode(), read_json)
    )


sys.exit(evolve() if sys.argv[1] == "evolve" else min(1, judge_all()))
