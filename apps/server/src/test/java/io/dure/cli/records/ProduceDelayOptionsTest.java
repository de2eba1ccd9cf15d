package io.dure.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.config.TopicKeys;
import io.dure.share.core.DeliveryTime;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import org.apache.kafka.common.header.Header;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class ProduceDelayOptionsTest {
  private static List<String> headers(String... args) {
    List<Header> earlier = List.of(new ProduceRecord.NamedValue(DeliveryTime.HEADER, new byte[0]));
    return CommandLine.populateCommand(new ProduceDelayOptions(), args)
        .headers(InstantSource.fixed(Instant.ofEpochMilli(5)))
        .apply(earlier)
        .stream()
        .map(header -> header.key() + "=" + new String(header.value(), UTF_8))
        .toList();
  }

  @Test
  void deliveryTimeReplacesTheHeaderOfTheInput() {
    assertThat(headers("--delay", "10m")).containsExactly("dure-deliver-at=600005");
    assertThat(headers("--deliver-at", "1970-01-01T00:00:09Z"))
        .containsExactly("dure-deliver-at=9000");
    assertThat(ProduceDelayOptions.TOPIC_SETTING).isEqualTo(TopicKeys.DELIVER_LATER.key());
  }

  @Test
  void durationIsNotTakenForATimeInThePast() {
    assertThatThrownBy(() -> headers("--deliver-at", "10m")).hasMessageContaining("use --delay");
    assertThatThrownBy(() -> headers("--deliver-at", "now", "--delay", "1s"))
        .hasMessageContaining("only one");
  }
}
