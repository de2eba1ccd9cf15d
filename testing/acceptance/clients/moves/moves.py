"""Counts the records that are lost, stored twice, out of order or failed while leaders move by plan.

Each producer has its library's defaults and its own topic. It writes one record for each number on
its standard input, and prints the numbers that have failed, each with its error. The exit status is 1
if a step other than a restart has harmed a record.
"""

import argparse
import collections
import os
import pathlib
import subprocess
import sys
import threading
import time

from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaException, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic

HERE = pathlib.Path(__file__).parent
WORK = pathlib.Path(os.environ["WORK"])
PYTHON = [sys.executable, HERE / "produce.py"]
COMMANDS = {
    "kafka-go": ([WORK / "produce", "kafka-go"], []),
    "librdkafka": ([*PYTHON, "librdkafka"], []),
    "librdkafka-acks0": ([*PYTHON, "librdkafka"], ["acks=0"]),
    "sarama": ([WORK / "produce", "sarama"], []),
    "kafka-python": (["/usr/bin/python3", HERE / "produce.py", "kafka-python"], []),
    "java": ([os.environ["JDK"] + "/bin/java", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "Produce"], []),
}
HARMS = ["lost", "twice", "out of order", "failed"]
# Longer than kafka-go's metadata is valid, so that a step includes its aftermath.
SETTLE_SECONDS = 7


class Producer:
    """A producer's process, and the thread that feeds it."""

    def __init__(self, name, bootstrap, options):
        self.name = name
        self.sent = 0
        self.first_of_step = {}
        self.is_stopped = False
        program, settings = COMMANDS[name]
        settings = settings + (options.X if name.startswith("librdkafka") else [])
        with open(WORK / f"{name}.failed", "w") as failed, open(WORK / f"{name}.log", "w") as log:
            command = [*program, bootstrap, name, *settings]
            self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=failed, stderr=log, text=True)
        self.feeder = threading.Thread(target=self.feed, args=[options.rate], daemon=True)
        self.feeder.start()

    def feed(self, rate):
        start = time.monotonic()
        with self.process.stdin as lines:
            while not self.is_stopped:
                due = int((time.monotonic() - start) * rate)
                lines.writelines(f"{number}\n" for number in range(self.sent, due))
                lines.flush()
                self.sent = due
                time.sleep(0.004)

    def finish(self):
        """Returns the error of each number that has failed."""
        self.feeder.join()
        if self.process.wait(360) != 0:
            sys.exit(f"{self.name} has failed: {(WORK / f'{self.name}.log').read_text()[-2000:]}")
        lines = (WORK / f"{self.name}.failed").read_text().splitlines()
        return {int(number): error for number, error in (line.split(" ", 1) for line in lines)}


class Cluster:
    """The brokers. Each public method without arguments is a step."""

    def __init__(self):
        self.size = 3
        self.bootstrap = self.script("bootstrap").strip()
        self.admin = AdminClient({"bootstrap.servers": self.bootstrap, "log_level": 0})
        self.stop_seconds = []

    @staticmethod
    def script(*arguments):
        return subprocess.check_output([HERE.parent / "cluster", *map(str, arguments)], text=True)

    def dure(self, *arguments):
        subprocess.check_output([os.environ["DURE"], *arguments, "-b", self.bootstrap])

    def await_partitions(self, what, condition):
        deadline = time.monotonic() + 180
        while time.monotonic() < deadline:
            try:
                topics = self.admin.list_topics(timeout=2).topics.values()
                if condition([each for topic in topics for each in topic.partitions.values()]):
                    return
            except KafkaException:
                pass  # the request went to a broker that has stopped
            time.sleep(0.3)
        sys.exit(f"timed out waiting for {what}")

    def await_in_sync(self):
        self.await_partitions("the replicas", lambda each: all(len(it.isrs) == len(it.replicas) for it in each))

    def join(self):
        self.size += 1
        self.script("join")
        self.await_partitions("a move", lambda each: any(it.leader == self.size for it in each))
        self.dure("broker", "balance")

    def drain(self):
        self.dure("broker", "drain", "1")
        time.sleep(SETTLE_SECONDS)
        self.dure("broker", "undrain", "1")
        self.await_partitions("a move", lambda each: any(it.leader == 1 for it in each))

    def restart(self):
        for node in range(1, self.size + 1):
            start = time.monotonic()
            self.script("end", node)
            self.stop_seconds.append(time.monotonic() - start)
            self.script("restart", node)
            self.await_in_sync()
            time.sleep(SETTLE_SECONDS)


def read(bootstrap, topic, partitions):
    """Returns the numbers of each partition, in the order of the log."""
    settings = {"group.id": "moves", "enable.auto.commit": False, "enable.partition.eof": True, "log_level": 3}
    consumer = Consumer({"bootstrap.servers": bootstrap, **settings})
    consumer.assign([TopicPartition(topic, index, OFFSET_BEGINNING) for index in range(partitions)])
    logs = collections.defaultdict(list)
    ended = set()
    while len(ended) < partitions:
        message = consumer.poll(60) or sys.exit(f"timed out reading {topic}")
        if not message.error():
            logs[message.partition()].append(int(message.value()))
        elif message.error().name() == "_PARTITION_EOF":
            ended.add(message.partition())
    consumer.close()
    return logs.values()


def find_harms(sent, failed, logs):
    """Returns the numbers for each of HARMS. A record is out of order if it follows a later one."""
    stored, twice, late = set(), [], []
    for log in logs:
        latest = -1
        for number in log:
            if number in stored:
                twice.append(number)
            elif number < latest:
                late.append(number)
            stored.add(number)
            latest = max(latest, number)
    return [set(range(sent)) - stored - set(failed), twice, late, failed]


def report(producer, failed, logs):
    """Prints a row for each step, and returns the steps that have harmed records."""
    harms = find_harms(producer.sent, failed, logs)
    firsts = list(producer.first_of_step.values())
    harmful = []
    for step, numbers in zip(producer.first_of_step, map(range, firsts, [*firsts[1:], producer.sent])):
        counts = [sum(number in numbers for number in harm) for harm in harms]
        print_row(producer.name, step, len(numbers), *counts)
        harmful += [step] if any(counts) else []
    for name, harm in zip(HARMS, harms):
        if harm:
            print(f"  {name}:", *sorted(harm)[:12], "…" if len(harm) > 12 else "")
    for error, count in collections.Counter(failed.values()).most_common(3):
        print(f"  {count} failed with {error}")
    return harmful


def print_row(client, step, *counts):
    print(f"{client:18}{step:9}" + "".join(f"{count:>14}" for count in counts))


def measure(options, producers):
    cluster = Cluster()
    topics = [NewTopic(name, options.partitions, options.replicas) for name in options.clients]
    for creation in cluster.admin.create_topics(topics).values():
        creation.result()
    cluster.await_partitions("the topics", lambda each: sum(it.leader > 0 for it in each) >= len(topics) * options.partitions)
    time.sleep(SETTLE_SECONDS)  # a new partition of Kafka rejects writes for a moment
    producers += [Producer(name, cluster.bootstrap, options) for name in options.clients]
    for step in ["start", *options.steps]:
        print(step, file=sys.stderr)
        for producer in producers:
            producer.first_of_step[step] = 0 if step == "start" else producer.sent
        if step != "start":
            time.sleep(2)  # kafka-go sends the records of the previous step up to a second late
            getattr(cluster, step)()
        time.sleep(SETTLE_SECONDS)
    for producer in producers:
        producer.is_stopped = True
    failures = [producer.finish() for producer in producers]
    print_row("client", "step", "records", *HARMS)
    harmful = set()
    for producer, failed in zip(producers, failures):
        harmful.update(report(producer, failed, read(cluster.bootstrap, producer.name, options.partitions)))
    if cluster.stop_seconds:
        print("seconds from SIGTERM to exit:", *(f"{seconds:.1f}" for seconds in cluster.stop_seconds))
    return 1 if harmful - {"restart"} else 0


def main():
    steps = ["join", "drain", "restart"]
    parser = argparse.ArgumentParser("./dev accept clients moves", description=__doc__)
    parser.add_argument("--clients", nargs="+", choices=COMMANDS, default=list(COMMANDS))
    parser.add_argument("--steps", nargs="+", choices=steps, default=steps)
    parser.add_argument("--rate", type=int, default=250, help="records per second of each producer")
    parser.add_argument("--partitions", type=int, default=12)
    parser.add_argument("--replicas", type=int, default=3)
    parser.add_argument("-X", action="append", default=[], metavar="KEY=VALUE", help="a setting of librdkafka")
    parser.add_argument("--kafka", action="store_true", help="restart three brokers of Apache Kafka instead")
    options = parser.parse_args()
    if options.kafka:
        subprocess.check_call(HERE / "../../../bench/kafka/fetch")
        os.environ["DURE"] = str(HERE / "kafka-launcher")
        options.steps = ["restart"]
    producers = []
    try:
        Cluster.script("start", os.environ["PORT"], 3)
        return measure(options, producers)
    finally:
        for producer in producers:
            producer.process.kill()
        Cluster.script("stop")


sys.exit(main())
