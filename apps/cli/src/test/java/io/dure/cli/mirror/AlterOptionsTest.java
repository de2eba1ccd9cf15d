package io.dure.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.model.MirrorOptions;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Every option of a mirror can be changed, and changed back, without affecting the others. */
class AlterOptionsTest {
  /** The arguments that change each component of {@link MirrorOptions}, and that undo it. */
  private static final Map<String, List<String>> ARGUMENTS =
      Map.of(
          "topics", List.of("--topics=b", "--topics=a"),
          "excludedTopics", List.of("--exclude=b", "--exclude="),
          "groups", List.of("--groups=b", "--groups=a"),
          "copyAcls", List.of("--no-acls", "--acls"),
          "bytesPerSecond", List.of("--rate-limit=1MB", "--rate-limit=100MB"),
          "stopOnDeleted", List.of("--stop-on-deleted", "--no-stop-on-deleted"),
          "wideAcls", List.of("--wide-acls", "--no-wide-acls"));

  private static MirrorOptions alter(MirrorOptions base, String... arguments) {
    var command = new MirrorCommand.Alter();
    new CommandLine(command.selection).setUnmatchedArgumentsAllowed(true).parseArgs(arguments);
    new CommandLine(command.rate).setUnmatchedArgumentsAllowed(true).parseArgs(arguments);
    assertThat(command.selection.isGiven() || command.rate.bytesPerSecond.isPresent()).isTrue();
    MirrorOptions options = command.selection.applyTo(base);
    return command.rate.bytesPerSecond.map(options::withRate).orElse(options);
  }

  @Test
  void everyOptionCanBeChanged() throws Exception {
    MirrorOptions before = alter(MirrorOptions.DEFAULTS, "--topics=a", "--groups=a");
    RecordComponent[] all = MirrorOptions.class.getRecordComponents();
    for (RecordComponent option : all) {
      assertThat(ARGUMENTS).containsKey(option.getName());
      List<String> arguments = ARGUMENTS.get(option.getName());
      MirrorOptions after = alter(before, arguments.getFirst());
      for (RecordComponent other : all) {
        assertThat(other.getAccessor().invoke(after).equals(other.getAccessor().invoke(before)))
            .as("%s keeps %s", arguments.getFirst(), other.getName())
            .isEqualTo(!other.getName().equals(option.getName()));
      }
      assertThat(after.selectionText().equals(before.selectionText()))
          .as("the audit entry omits %s", option.getName())
          .isEqualTo(option.getName().equals("bytesPerSecond"));
      assertThat(alter(after, arguments.getLast())).isEqualTo(before);
    }
  }
}
