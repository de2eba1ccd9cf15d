package io.dure.console.api;

import io.dure.base.Endpoint;
import io.dure.console.access.UserPermissions;
import io.dure.console.node.Events;
import io.dure.doctor.AddressCheck;
import io.dure.doctor.BackupCheck;
import io.dure.doctor.Checkup;
import io.dure.doctor.Finding;
import io.dure.doctor.FindingTexts;
import io.dure.doctor.Observations.Reachability;
import io.dure.doctor.Procedures;
import io.dure.http.Query;
import io.dure.http.Response;
import io.dure.metadata.BrokerImage;
import io.dure.model.BackupHealth;
import io.dure.model.BackupStatus;
import io.dure.operations.Doctor;
import io.dure.operations.NodeView;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Serves the findings of the {@link Doctor} to one user, and adds those of a connection attempt
 * from this broker to each advertised address. Findings are cached for {@value #CACHE_MS} ms.
 */
final class FindingsApi {
  private static final long CACHE_MS = 2_000;
  private static final int CONNECT_TIMEOUT_MS = 1_000;

  private final NodeView nodeView;
  private final Events events;
  private final Doctor doctor;
  private final Doctor.Visibility visibility;
  private List<Finding> found = List.of();
  private Optional<BackupStatus> backup = Optional.empty();
  private long foundAtMs;

  FindingsApi(NodeView nodeView, Events events, Doctor doctor, UserPermissions permissions) {
    this.nodeView = nodeView;
    this.events = events;
    this.doctor = doctor;
    this.visibility =
        new Doctor.Visibility(
            permissions::showsTopic,
            group -> permissions.shows(AclOperation.DESCRIBE, ResourceType.GROUP, group),
            id -> permissions.shows(AclOperation.DESCRIBE, ResourceType.TRANSACTIONAL_ID, id));
  }

  synchronized Response list(Query query) {
    record Backup(Optional<Long> ageMs, Optional<Long> checkAgeMs, Optional<BackupHealth> health) {}
    List<?> texts = texts(findings());
    boolean hasBackup =
        backup
            .map(it -> it.url().isPresent())
            .orElse(nodeView.image().backup().claim().isPresent());
    var summary =
        new Backup(
            backup.flatMap(BackupCheck::ageMs),
            backup.flatMap(BackupCheck::checkAgeMs),
            backup.flatMap(BackupStatus::health));
    return Response.of(
        Map.of("findings", texts, "backup", Optional.of(summary).filter(_ -> hasBackup)));
  }

  /** Returns the findings with their texts in each language. */
  static List<?> texts(List<Finding> findings) {
    record Text(String what, String remedy) {
      Text(FindingTexts texts, Finding finding) {
        this(texts.description(finding), texts.remedy(finding));
      }
    }
    record Row(String code, String severity, Text en, Text ko, String procedure) {}
    return findings.stream()
        .map(it ->
            new Row(
                it.code().name(),
                it.severity().name(),
                new Text(FindingTexts.ENGLISH, it),
                new Text(FindingTexts.KOREAN, it),
                Procedures.of(it.code())))
        .toList();
  }

  private List<Finding> findings() {
    if (Math.abs(nodeView.wallMs() - foundAtMs) > CACHE_MS) {
      Doctor.Report report = doctor.examine(visibility, events.unhealthySince());
      var all = new ArrayList<>(report.findings());
      for (BrokerImage broker : nodeView.image().brokers()) {
        if (broker.live()) {
          Endpoint address = broker.endpoint();
          AddressCheck.of(broker.node().value(), address.toString(), probe(address), false)
              .ifPresent(all::add);
        }
      }
      found = Checkup.sorted(all);
      backup = report.backup();
      foundAtMs = nodeView.wallMs();
    }
    return found;
  }

  private static Reachability probe(Endpoint address) {
    var target = new InetSocketAddress(address.host(), address.port());
    if (target.isUnresolved()) {
      return new Reachability.Unresolved();
    }
    try (var socket = new Socket()) {
      socket.connect(target, CONNECT_TIMEOUT_MS);
      return new Reachability.Reachable();
    } catch (IOException e) {
      return new Reachability.Unreachable(String.valueOf(e.getMessage()));
    }
  }
}
