package io.dure.console.api;

import io.dure.console.security.AclApi;
import io.dure.doctor.ConsequenceCode;
import io.dure.doctor.FindingTexts;
import io.dure.http.Query;
import io.dure.http.Response;
import io.dure.operations.ClusterReader;
import io.dure.rpc.Consequence;
import io.dure.rpc.ProposedChange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Serves the consequences of an action. The parameter {@code action} is the path of its POST
 * request, and the other parameters are those of that request.
 */
record PreviewApi(ClusterReader reader, TopicActions topics, AclApi acls) {
  private static final int MAX_SHOWN = 50;

  Response preview(Query query) {
    record Row(Consequence.Kind kind, String code, String en, String ko) {
      Row(Consequence it) {
        this(
            it.kind(),
            it.code(),
            ConsequenceCode.text(it, FindingTexts.ENGLISH),
            ConsequenceCode.text(it, FindingTexts.KOREAN));
      }
    }
    record Result(int total, List<Row> consequences) {}
    List<Consequence> found = new ArrayList<>(reader.preview(changes(query)));
    if (found.stream().noneMatch(it -> it.kind() == Consequence.Kind.OBSTACLE)) {
      topics
          .rejection(query.required("action"), query)
          .ifPresent(it -> found.add(ConsequenceCode.REJECTED.of(0, "reason", it)));
    }
    List<Row> all =
        found.stream()
            .sorted(Comparator.comparing(Consequence::kind))
            .map(Row::new)
            .distinct()
            .toList();
    return Response.of(new Result(all.size(), all.stream().limit(MAX_SHOWN).toList()));
  }

  private List<ProposedChange> changes(Query query) {
    String action = query.required("action");
    return switch (action) {
      case "topics" -> List.of(new ProposedChange.CreateTopic(query.required("topic")));
      case "topic/delete" ->
          List.of(new ProposedChange.DeleteTopic(query.required("topic"), false));
      case "topic/settings" -> List.of(TopicActions.settingChange(query));
      case "topic/partitions" ->
          List.of(
              new ProposedChange.AddPartitions(
                  query.required("topic"), (int) query.requiredNumber("to", Integer.MAX_VALUE)));
      case "topic/truncate" -> List.of(topics.truncationChange(query));
      case "topic/reassign" -> List.of(topics.reassignmentChange(query));
      case "group/delete" ->
          List.of(new ProposedChange.DeleteGroup(query.required("group"), List.of()));
      case "security/acls/add" ->
          acls.additions(query).stream().<ProposedChange>map(ProposedChange.AddAcl::new).toList();
      case "security/acls/remove" ->
          acls.removals(query).stream().<ProposedChange>map(ProposedChange.RemoveAcl::new).toList();
      case "security/users/password" ->
          List.of(new ProposedChange.ReplacePassword(query.required("user")));
      case "security/users/delete" ->
          List.of(new ProposedChange.DeleteUser(query.required("user")));
      default -> throw new Query.InvalidQueryException("the action " + action + " has no preview");
    };
  }
}
