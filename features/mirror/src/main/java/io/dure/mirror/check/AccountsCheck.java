package io.dure.mirror.check;

import io.dure.mirror.link.SourceResult;
import io.dure.mirror.source.SourceErrors;
import io.dure.mirror.source.SourceRequests;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Async.Unit;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/** Lists the SCRAM users and the client quotas of the source, which a mirror does not copy. */
final class AccountsCheck {
  private static final int MAX_USERS = 10_000;

  private final Inspection inspection;
  private final Findings findings;
  private List<String> missingUsers = List.of();

  AccountsCheck(Inspection inspection) {
    this.inspection = inspection;
    this.findings = inspection.findings();
  }

  /** Returns the sorted users of the source that have no credentials in this cluster. */
  List<String> missingUsers() {
    return missingUsers;
  }

  Async<Unit> checkUsers() {
    var query =
        new SourceRequests.Query<>(
            ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS,
            0,
            0,
            // Null also means all users, but Kafka then never responds if it denies the request.
            _ -> new DescribeUserScramCredentialsRequestData().setUsers(List.of()),
            it -> users((DescribeUserScramCredentialsResponseData) it.body()));
    return inspection
        .askAny(query)
        .accept(this::onUsers)
        .orElse(
            Unit.UNIT,
            e ->
                findings.note(
                    "The SCRAM users cannot be listed: " + e.text() + ".",
                    "Users are not copied. Create them in this cluster before their clients move."));
  }

  private static SourceResult<List<String>> users(
      DescribeUserScramCredentialsResponseData response) {
    return response.errorCode() == WireError.NONE.code()
        ? new SourceResult.Ok<>(response.results().stream().map(it -> it.user()).sorted().toList())
        : SourceErrors.failure(response.errorCode(), "DESCRIBE on the cluster");
  }

  private void onUsers(List<String> users) {
    List<String> missing =
        users.stream().filter(user -> inspection.image().credentials().of(user).isEmpty()).toList();
    missingUsers = missing.stream().limit(MAX_USERS).map(SourceErrors::quote).toList();
    for (String user : missing) {
      findings.note(
          "SCRAM users do not exist in this cluster. The source does not reveal their credentials, so they cannot be copied.",
          "Create them in this cluster, with a password, before their clients move.",
          user);
    }
  }

  Async<Unit> checkQuotas() {
    var query =
        new SourceRequests.Query<>(
            ApiKeys.DESCRIBE_CLIENT_QUOTAS,
            0,
            1,
            _ -> new DescribeClientQuotasRequestData(),
            it -> entities((DescribeClientQuotasResponseData) it.body()));
    String remedy = "Set the quotas that clients need in this cluster.";
    return inspection
        .askAny(query)
        .accept(entities ->
            entities.forEach(it -> findings.note("Client quotas are not copied.", remedy, it)))
        .orElse(
            Unit.UNIT,
            e ->
                findings.note(
                    "The client quotas, which are not copied, cannot be listed: " + e.text() + ".",
                    remedy));
  }

  private static SourceResult<List<String>> entities(DescribeClientQuotasResponseData response) {
    if (response.errorCode() != WireError.NONE.code()) {
      return SourceErrors.failure(response.errorCode(), "DESCRIBE_CONFIGS on the cluster");
    }
    return new SourceResult.Ok<>(
        Stream.ofNullable(response.entries())
            .flatMap(List::stream)
            .map(AccountsCheck::describe)
            .toList());
  }

  private static String describe(DescribeClientQuotasResponseData.EntryData entry) {
    return entry.entity().stream()
        .map(it -> it.entityType() + "=" + Objects.requireNonNullElse(it.entityName(), "<default>"))
        .collect(Collectors.joining(" "));
  }
}
