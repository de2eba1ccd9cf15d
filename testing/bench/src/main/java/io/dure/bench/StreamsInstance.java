package io.dure.bench;

import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.KStream;

/**
 * An instance of the application of {@link TaskMoves}, run as a process: {@code StreamsInstance
 * NAME TOPIC [KEY=VALUE…]}. It prints {@link #READY}, joins the group TOPIC when its input has a
 * byte, and exits when its input ends. For each record it prints the key and the value, which are
 * numbers.
 */
final class StreamsInstance {
  static final String READY = "ready";

  private StreamsInstance() {}

  public static void main(String[] args) throws IOException, InterruptedException {
    String name = args[0];
    String topic = args[1];
    List<String> settings = List.of(args).subList(2, args.length);
    var processed = new CountDownLatch(1);
    try (var warmUp = create(topic + "-" + name, topic, settings, _ -> processed.countDown())) {
      warmUp.start();
      processed.await();
    }
    try (var streams = create(topic, topic, settings, System.out::println)) {
      System.out.println(READY);
      if (System.in.read() >= 0) {
        streams.start();
        System.in.transferTo(OutputStream.nullOutputStream());
      }
    }
  }

  private static KafkaStreams create(
      String group, String topic, List<String> settings, Consumer<String> onRecord) {
    var builder = new StreamsBuilder();
    KStream<Integer, Long> records =
        builder.stream(topic, Consumed.with(Serdes.Integer(), Serdes.Long()));
    records.peek((key, value) -> onRecord.accept(key + " " + value)).groupByKey().count();
    var properties = new Properties();
    properties.put(StreamsConfig.APPLICATION_ID_CONFIG, group);
    properties.put(StreamsConfig.GROUP_PROTOCOL_CONFIG, "streams");
    for (String setting : settings) {
      String[] parts = setting.split("=", 2);
      properties.put(parts[0], parts[1]);
    }
    return new KafkaStreams(builder.build(), properties);
  }
}
