package io.dure.doctor;

import static io.dure.text.ProgramName.DURE;

import io.dure.doctor.Finding.Code;
import io.dure.doctor.Finding.Severity;
import io.dure.rpc.ClientAdminRequest.ListClients;
import io.dure.rpc.ClientStatus;
import io.dure.rpc.ClientStatus.Failure;
import io.dure.rpc.ClientStatus.Invalid;
import io.dure.text.PrintableText;
import io.dure.text.ShellWord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Finds the users whose requests or logins keep failing. The clients of a user are added up,
 * because a program that retries often has a new client ID each time. These findings are notes: the
 * cluster is healthy, and any client could otherwise stop a script that waits for the doctor.
 */
public final class ClientCheck {
  private static final int MIN_FAILURES = 10;
  private static final int MAX_INVALID_FINDINGS = 50;

  /** The failures of one user with one error, and the client that had the last. */
  private record Series(ClientStatus.Key client, Failure failure) {
    Series plus(Series other) {
      return new Series(
          failure.lastMs() >= other.failure.lastMs() ? client : other.client,
          failure.plus(other.failure));
    }
  }

  private ClientCheck() {}

  /**
   * @param failing empty if the clients could not be read
   * @param responsive the brokers that have reported their status; the others have their own
   *     finding
   */
  public static List<Finding> of(
      Optional<ListClients.Response> failing,
      Set<Integer> responsive,
      Predicate<String> isVisibleTopic,
      long wallMs) {
    Map<List<String>, Series> all = new LinkedHashMap<>();
    for (ClientStatus client : failing.map(ListClients.Response::clients).orElse(List.of())) {
      for (Failure failure : client.failures()) {
        boolean hasOwnFinding =
            failure.error().equals("INVALID_RECORD")
                && client.uses().stream().anyMatch(it -> it.name().equals(failure.topic()));
        if (!failure.isRoutine()
            && !hasOwnFinding
            && wallMs - failure.lastMs() < Failure.QUIET_MS) {
          var key = List.of(client.key().principal(), failure.error());
          all.merge(key, new Series(client.key(), failure), Series::plus);
        }
      }
    }
    List<Finding> findings = new ArrayList<>();
    all.values().stream()
        .filter(it -> it.failure().repeats() >= MIN_FAILURES && !it.client().principal().isEmpty())
        .sorted(Comparator.comparingLong(it -> -it.failure().repeats()))
        .forEach(it -> findings.add(finding(it.client(), it.failure(), isVisibleTopic)));
    failing.ifPresent(it -> findings.addAll(invalidRecords(it.clients(), isVisibleTopic, wallMs)));
    List<Integer> unread =
        responsive.stream()
            .filter(it -> failing.isEmpty() || failing.get().missingBrokers().contains(it))
            .toList();
    if (!unread.isEmpty()) {
      findings.add(
          Finding.of(Code.CLIENTS_UNKNOWN, Severity.LOW, "brokers", Checkup.numbers(unread)));
    }
    if (failing.filter(ListClients.Response::truncated).isPresent()) {
      findings.add(Finding.of(Code.MANY_CLIENTS_FAILING, Severity.LOW));
    }
    return findings;
  }

  /** Returns a finding for each user and topic. */
  private static List<Finding> invalidRecords(
      List<ClientStatus> clients, Predicate<String> isVisibleTopic, long wallMs) {
    record Writer(ClientStatus.Key client, String topic, Invalid invalid) {
      Writer plus(Writer other) {
        Writer last = invalid.lastMs() >= other.invalid.lastMs() ? this : other;
        return new Writer(last.client, topic, invalid.plus(other.invalid));
      }
    }
    Map<List<String>, Writer> writers = new LinkedHashMap<>();
    for (ClientStatus client : clients) {
      for (ClientStatus.Use use : client.uses()) {
        use.invalid()
            .filter(it -> it.isRecent(wallMs) && isVisibleTopic.test(use.name()))
            .ifPresent(it ->
                writers.merge(
                    List.of(client.key().principal(), use.name()),
                    new Writer(client.key(), use.name(), it),
                    Writer::plus));
      }
    }
    return writers.values().stream()
        .sorted(Comparator.comparingLong(it -> -it.invalid().records()))
        .limit(MAX_INVALID_FINDINGS)
        .map(it ->
            Finding.of(
                Code.INVALID_RECORDS,
                Severity.LOW,
                "user",
                PrintableText.escape(it.client().user()),
                "client",
                PrintableText.escape(
                    it.client().clientId().isEmpty() ? "-" : it.client().clientId()),
                "address",
                it.client().host().isEmpty() ? "-" : it.client().host(),
                "topic",
                it.topic(),
                "count",
                String.valueOf(it.invalid().records()),
                "reason",
                PrintableText.escape(it.invalid().reason()),
                "command",
                DURE + " client describe --user=" + ShellWord.quote(it.client().user())))
        .toList();
  }

  private static Finding finding(
      ClientStatus.Key client, Failure failure, Predicate<String> isVisibleTopic) {
    boolean namesTopic = !failure.topic().isEmpty() && isVisibleTopic.test(failure.topic());
    return Finding.of(
        failure.error().equals("SASL_AUTHENTICATION_FAILED")
            ? Code.LOGINS_FAILING
            : Code.CLIENT_FAILING,
        Severity.LOW,
        "user",
        PrintableText.escape(client.user()),
        "client",
        PrintableText.escape(client.clientId().isEmpty() ? "-" : client.clientId()),
        "address",
        client.host().isEmpty() ? "-" : client.host(),
        "error",
        failure.error(),
        "count",
        String.valueOf(failure.repeats()),
        "request",
        failure.api() + (namesTopic ? ", " + PrintableText.escape(failure.topic()) : ""),
        "command",
        DURE + " client describe --user=" + ShellWord.quote(client.user()));
  }
}
