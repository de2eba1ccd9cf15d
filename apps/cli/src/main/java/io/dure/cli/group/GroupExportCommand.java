package io.dure.cli.group;

import static io.dure.text.Json.object;

import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.RequiredAccess;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.text.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code dure group export}: prints committed offsets as an {@link OffsetsFile}. */
@Command(
    name = "export",
    mixinStandardHelpOptions = true,
    description = "Print committed offsets as CSV, for group reset --from-file.")
final class GroupExportCommand implements Callable<Integer>, RequiredAccess.Known {
  @Mixin ClusterOptions cluster = new ClusterOptions();

  @Parameters(paramLabel = "GROUP", arity = "1..*", description = "Groups to export.")
  List<String> names = List.of();

  @Override
  public RequiredAccess requiredAccess() {
    return RequiredAccess.to(cluster, AclOperation.DESCRIBE, ResourceType.GROUP, names);
  }

  @Override
  public Integer call() throws Exception {
    var lines = new ArrayList<String>();
    var objects = new ArrayList<Object>();
    try (Admin admin = cluster.connection().majorityAdmin()) {
      for (String group : names) {
        Optional<String> column = Optional.of(group).filter(_ -> names.size() > 1);
        GroupOffsets.of(admin, group)
            .forEach((at, offset) -> {
              lines.add(new OffsetsFile.Row(column, at, offset).csv());
              objects.add(
                  object(
                      "group",
                      group,
                      "topic",
                      at.topic(),
                      "partition",
                      at.partition(),
                      "offset",
                      offset));
            });
      }
    }
    (cluster.json() ? List.of(Json.write(objects)) : lines)
        .forEach(TerminalOutput.standard()::line);
    return 0;
  }
}
