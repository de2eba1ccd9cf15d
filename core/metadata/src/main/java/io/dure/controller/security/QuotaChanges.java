package io.dure.controller.security;

import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.controller.state.ControllerContext;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.QuotasImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Changes client quotas. */
public final class QuotaChanges {
  private final ControllerContext context;

  public QuotaChanges(ControllerContext context) {
    this.context = context;
  }

  public CommandResult alter(Command.AlterQuotas command) {
    QuotasImage quotas = context.image().quotas();
    List<MetadataRecord> records = new ArrayList<>();
    for (Command.QuotaChange change : command.changes()) {
      Map<String, Double> before = quotas.of(change.entity());
      new TreeMap<>(change.values())
          .forEach((key, value) -> {
            if (!value.equals(Optional.ofNullable(before.get(key)))) {
              records.add(new MetadataRecord.QuotaChanged(change.entity(), key, value));
            }
          });
    }
    return new SecurityRecords(context)
        .appendOrReject(
            command.validateOnly() ? List.of() : records, new CommandResult.SecurityChanged());
  }
}
