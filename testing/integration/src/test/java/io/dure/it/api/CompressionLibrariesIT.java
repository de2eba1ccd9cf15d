package io.dure.it.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.BrokerFork;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a machine which cannot load a compression library does not blame the producer. */
@Timeout(300)
class CompressionLibrariesIT {
  @TempDir Path directory;

  private BrokerFork start(String flag) {
    List<String> arguments = List.of("--console", "off", "-c", "compression.type=uncompressed");
    return BrokerFork.start(List.of(flag), "data", 0, directory, arguments);
  }

  @Test
  void brokerDecompressesWithoutAWritableTemporaryDirectory() throws Exception {
    Path file = Files.createFile(directory.resolve("not-a-directory"));
    BrokerFork broker = start("-Djava.io.tmpdir=" + file);
    try {
      String address = broker.address();
      for (String codec : List.of("snappy", "zstd", "lz4", "gzip")) {
        Map<String, Object> settings =
            Map.of("bootstrap.servers", address, "compression.type", codec);
        try (var producer =
            new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
          assertThat(producer.send(new ProducerRecord<>("t", codec)).get().hasOffset()).isTrue();
        }
      }
      assertThat(directory.resolve("data")).isDirectoryNotContaining("glob:**.native*");
    } finally {
      broker.kill();
    }
  }

  @Test
  void brokerExitsWithTheCauseIfALibraryCannotBeLoaded() {
    BrokerFork broker = start("-DZstdNativePath=" + directory.resolve("missing.so"));
    try {
      assertThat(broker.awaitReadyOrExit()).isFalse();
      assertThat(broker.logTail())
          .contains("cannot load the compression libraries", "missing.so")
          .doesNotContain("\tat ");
    } finally {
      broker.kill();
    }
  }
}
