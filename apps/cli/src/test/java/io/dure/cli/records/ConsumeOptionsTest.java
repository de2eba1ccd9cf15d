package io.dure.cli.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.admin.RegistryClient;
import io.dure.schema.FakeRegistry;
import io.dure.schema.SchemaDecoder;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class ConsumeOptionsTest {
  static final RegistryClient UNUSED =
      new RegistryClient(_ -> {
        throw new AssertionError("the built-in registry was read");
      });

  @Test
  void groupIsRejectedWithOptionsThatSkipRecords() {
    for (String option :
        List.of(
            "--partition=0",
            "--offset=1",
            "--last=1",
            "--since=1h",
            "--key=a",
            "--header=a",
            "--field=a=1",
            "--grep=a")) {
      var command = new ConsumeCommand();
      new CommandLine(command)
          .setCaseInsensitiveEnumValuesAllowed(true)
          .parseArgs("t", "-g", "g", option);

      assertThatThrownBy(command::call).hasMessageContaining("records that were not printed");
    }
  }

  @Test
  void queueIsRejectedWithOptionsThatChooseRecords() {
    Map.of(
            "--queue=q --until=1h", "the broker chooses",
            "--queue=q --partition=0", "the broker chooses",
            "--queue=q --grep=a", "other workers",
            "--queue=q --group=g", "only one",
            "--queue=q --exec=", "must not be empty",
            "--exec=true", "requires --queue")
        .forEach((options, reason) -> {
          var command = new ConsumeCommand();
          new CommandLine(command)
              .setCaseInsensitiveEnumValuesAllowed(true)
              .parseArgs(("t " + options).split(" ", -1));
          assertThatThrownBy(command::call).hasMessageContaining(reason);
        });
  }

  @Test
  void contradictoryRangesAreRejected() {
    assertThatThrownBy(range("--since", "-1h", "--until", "2h")::validate)
        .hasMessageContaining("earlier than");
    assertThatThrownBy(range("--since", "1h", "--new")::validate).hasMessageContaining("only one");
    assertThatThrownBy(range("--until", "soon")::validate).hasMessageStartingWith("--until: ");
  }

  @Test
  void configuredPasswordIsSentOnlyToTheConfiguredRegistry() throws IOException {
    try (var registry = new FakeRegistry()) {
      registry.requireLogin("ann:secret");
      byte[] value = registry.record("json");
      Map<String, String> settings =
          Map.of("schema.registry.url", registry.url(), "basic.auth.user.info", "ann:secret");

      assertThat(filters().decoder(settings, UNUSED).decode(value))
          .isInstanceOf(SchemaDecoder.Decoded.class);
      assertThat(filters("--raw").decoder(settings, UNUSED).decode(value))
          .isInstanceOf(SchemaDecoder.Plain.class);
      assertThat(
              filters("--schema-registry", registry.url() + "/other")
                  .decoder(settings, UNUSED)
                  .decode(value)
                  .toString())
          .contains("HTTP 401");
    }
  }

  private static ConsumeRangeOptions range(String... args) {
    return CommandLine.populateCommand(new ConsumeRangeOptions(), args);
  }

  private static ConsumeFilterOptions filters(String... args) {
    return CommandLine.populateCommand(new ConsumeFilterOptions(), args);
  }
}
