package io.dure.operations.preview;

import io.dure.doctor.ConsequenceCode;
import io.dure.operations.ClusterClient;
import io.dure.operations.NodeView;
import io.dure.rpc.Consequence;
import io.dure.rpc.ProposedChange;
import java.util.List;
import java.util.Map;

/**
 * Previews changes for the commands, {@code apply} and the console. It judges all changes of a
 * request together, so an ACL that another one replaces is no loss, and neither is the dead-letter
 * topic of a queue that is deleted too. An effect that cannot be determined is a loss. Thread-safe.
 *
 * @param node not filtered for any user
 * @param client the broker's own client; results are filtered for each sender
 */
public record Previewer(NodeView node, ClusterClient client, Startup startup) {
  /**
   * The settings with which this broker was started.
   *
   * @param topicDefaults keyed by the names of the broker settings
   */
  public record Startup(
      Map<String, String> topicDefaults, long backupRetentionMs, boolean deletesTopics) {}

  /** Returns the consequences in the order of the changes. Blocks. */
  public List<Consequence> preview(List<ProposedChange> changes, Sender sender) {
    var scenario = new Scenario(node.image(), changes, sender, node.self(), startup);
    var usage = new Usage(node, client);
    var groups = new GroupPreview(scenario, usage);
    var topics = new TopicPreview(scenario, usage);
    var teams = new TeamPreview(scenario, usage);
    var access = new AccessPreview(scenario, node.security().authorizer());
    for (int i = 0; i < changes.size(); i++) {
      switch (changes.get(i)) {
        case ProposedChange.CreateTopic it -> topics.create(i, it);
        case ProposedChange.DeleteTopic it -> topics.delete(i, it);
        case ProposedChange.AddPartitions it -> topics.addPartitions(i, it);
        case ProposedChange.TruncateTopic it -> topics.truncate(i, it);
        case ProposedChange.ReassignTopic it -> topics.reassign(i, it);
        case ProposedChange.ConfigureTopic it -> topics.configure(i, it);
        case ProposedChange.ConfigureBrokers it -> topics.configureBrokers(i, it);
        case ProposedChange.ConfigureGroup it -> groups.configure(i, it);
        case ProposedChange.DeleteGroup it -> groups.delete(i, it);
        case ProposedChange.AddAcl it -> access.add(i, it.acl());
        case ProposedChange.RemoveAcl it -> access.remove(i, it.acl());
        case ProposedChange.CreateUser it -> access.createUser(it.user());
        case ProposedChange.DeleteUser it -> access.deleteUser(i, it.user());
        case ProposedChange.ReplacePassword it -> access.replacePassword(i, it.user());
        case ProposedChange.AlterTeam it -> {
          if (access.alterTeam(i, it.change())) {
            teams.alter(i, it.change());
          }
        }
        case ProposedChange.DeleteSchema it ->
            scenario.add(
                i,
                it.isPermanent() ? ConsequenceCode.ERASES_SCHEMA : ConsequenceCode.DELETES_SCHEMA,
                "subject",
                it.subject());
      }
    }
    topics.measure();
    access.compare(usage);
    return scenario.consequences();
  }
}
