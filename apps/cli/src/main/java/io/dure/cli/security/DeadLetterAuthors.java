package io.dure.cli.security;

import static io.dure.text.ProgramName.DURE;

import io.dure.cli.client.OptionalDetails;
import io.dure.cli.client.ShareGroups;
import io.dure.cli.security.ObservedClients.Use;
import io.dure.config.ShareGroupKeys;
import io.dure.security.Author;
import io.dure.text.ShellWord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsOptions;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.config.ConfigResource;

/**
 * The permissions that queues depend on. A broker writes dead letters with those of their author,
 * which needs no client.
 *
 * @param gap the reason why uses may be missing
 */
public record DeadLetterAuthors(List<Use> uses, Optional<String> gap) {
  static final DeadLetterAuthors NONE = new DeadLetterAuthors(List.of(), Optional.empty());

  public static DeadLetterAuthors read(Admin admin, int timeoutMs) throws InterruptedException {
    var listed = admin.listGroups(new ListGroupsOptions().timeoutMs(timeoutMs));
    boolean isComplete = OptionalDetails.await(listed.all()).isPresent();
    List<String> names =
        OptionalDetails.await(listed.valid()).orElse(List.of()).stream()
            .filter(it -> it.type().equals(Optional.of(GroupType.SHARE)))
            .map(GroupListing::groupId)
            .distinct()
            .sorted()
            .toList();
    var configs =
        admin
            .describeConfigs(
                names.stream().map(DeadLetterAuthors::resource).toList(),
                new DescribeConfigsOptions().timeoutMs(timeoutMs))
            .values();
    var offsets =
        admin.listShareGroupOffsets(
            names.stream()
                .collect(Collectors.toMap(it -> it, _ -> new ListShareGroupOffsetsSpec())),
            new ListShareGroupOffsetsOptions().timeoutMs(timeoutMs));
    var uses = new ArrayList<Use>();
    for (String name : names) {
      Optional<Config> config =
          OptionalDetails.await(Objects.requireNonNull(configs.get(resource(name))));
      var started = OptionalDetails.await(offsets.partitionsToOffsetInfo(name));
      isComplete = isComplete && config.isPresent() && started.isPresent();
      Set<String> topics = ShareGroups.lags(started.orElse(Map.of())).keySet();
      config.ifPresent(it -> uses.addAll(of(name, OptionalDetails.values(it), topics)));
    }
    return new DeadLetterAuthors(
        uses,
        isComplete
            ? Optional.empty()
            : Optional.of(
                "some queues cannot be examined, and may write their dead letters as this user"));
  }

  private static List<Use> of(String queue, Map<String, String> settings, Set<String> topics) {
    String text =
        "queue %s writes its dead letters as this user, so they would stay pending; to become their author, run %s queue create %s --dead-letter-topic %s"
            .formatted(
                queue,
                DURE,
                ShellWord.quote(queue),
                ShareGroupKeys.DEAD_LETTER_TOPIC.get(settings));
    return ShareGroupKeys.DEAD_LETTER_AUTHOR.in(settings).flatMap(Author::parse).stream()
        .flatMap(author ->
            ShareGroups.toWriteDeadLetters(settings, topics).stream()
                .map(it ->
                    new Use(
                        author.principal(),
                        author.host(),
                        it.operation(),
                        it.type(),
                        it.name(),
                        text)))
        .toList();
  }

  private static ConfigResource resource(String group) {
    return new ConfigResource(ConfigResource.Type.GROUP, group);
  }
}
