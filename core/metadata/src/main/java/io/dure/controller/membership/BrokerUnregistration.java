package io.dure.controller.membership;

import static io.dure.text.ProgramName.DURE;

import io.dure.base.NodeId;
import io.dure.config.BalanceKeys;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.controller.state.ControllerContext;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.MetadataRecord;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Unregisters brokers that will not return. Kafka unregisters any broker; this controller requires
 * that the broker is offline, has no replicas and is not a voter, because its replicas would
 * otherwise go missing unnoticed.
 */
public final class BrokerUnregistration {
  private final ControllerContext context;

  public BrokerUnregistration(ControllerContext context) {
    this.context = context;
  }

  public CommandResult.BrokerUnregistered remove(Command.UnregisterBroker command) {
    return new CommandResult.BrokerUnregistered(result(command.node()));
  }

  private CommandResult.Result result(NodeId node) {
    Optional<BrokerImage> broker = context.image().broker(node);
    if (broker.isEmpty()) {
      return CommandResult.Result.rejected(
          WireError.BROKER_ID_NOT_REGISTERED,
          "Broker ID " + node.value() + " is not currently registered");
    }
    if (broker.get().live()) {
      return rejected("Broker " + node.value() + " is still running. Stop it first.");
    }
    if (context.isVoter(node)) {
      return rejected(
          "Broker "
              + node.value()
              + " is a voter of the metadata quorum and cannot be unregistered.");
    }
    int replicaCount = context.loads().replicaCount(node);
    if (replicaCount > 0) {
      return rejected(
          "Broker "
              + node.value()
              + " hosts replicas of "
              + replicaCount
              + " partitions. Decommission it first ("
              + DURE
              + " broker decommission).");
    }
    context.append(records(context.image(), node));
    return CommandResult.Result.DONE;
  }

  /**
   * Returns the records that remove the broker and its settings, since another broker may reuse its
   * ID.
   */
  public static List<MetadataRecord> records(ClusterImage image, NodeId node) {
    List<MetadataRecord> records = new ArrayList<>();
    ConfigResource resource = ConfigResource.broker(node);
    new TreeMap<>(image.configs().of(resource))
        .forEach((key, _) ->
            records.add(new MetadataRecord.ConfigChanged(resource, key, Optional.empty())));
    for (var setting : List.of(BalanceKeys.DRAINED, BalanceKeys.DECOMMISSIONED)) {
      List<String> listed = new ArrayList<>(setting.get(image.configs().ofAllBrokers()));
      if (listed.remove(Integer.toString(node.value()))) {
        records.add(
            new MetadataRecord.ConfigChanged(
                ConfigResource.ALL_BROKERS,
                setting.key(),
                Optional.of(String.join(",", listed)).filter(rest -> !rest.isEmpty())));
      }
    }
    records.add(new MetadataRecord.BrokerRemoved(node));
    return records;
  }

  private static CommandResult.Result rejected(String why) {
    return CommandResult.Result.rejected(WireError.POLICY_VIOLATION, why);
  }
}
