package io.dure.broker.security;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.AclSet;
import io.dure.security.Authorizer;
import io.dure.security.Decision;
import io.dure.security.PermissionType;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Tests the output of {@code kafka.authorizer.logger} and the retained denials. */
class AccessLogTest {
  private static final Decision DENIED = new Decision.ByDefault(false);

  private final Logger logger = (Logger) LoggerFactory.getLogger("kafka.authorizer.logger");
  private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
  private long nowMs = 1_700_000_000_000L;
  private final AccessLog log = new AccessLog(() -> nowMs);

  @BeforeEach
  void listen() {
    lines.start();
    logger.addAppender(lines);
    logger.setLevel(Level.INFO);
    logger.setAdditive(false);
  }

  @AfterEach
  void stopListening() {
    logger.detachAppender(lines);
    logger.setLevel(null);
    logger.setAdditive(true);
  }

  private static DeniedOperation.Subject read(String topic) {
    return new DeniedOperation.Subject(
        "User:ann", "10.0.0.1", AclOperation.READ, ResourceType.TOPIC, topic);
  }

  private List<String> lines() {
    return lines.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
  }

  @Test
  void deniedProducerIdNamesTheAclThatOverridesTheGrant() {
    var topic = ResourcePattern.literal(ResourceType.TOPIC, "t1");
    var grant = new Acl(topic, "User:ann", "*", AclOperation.WRITE, PermissionType.ALLOW);
    var deny = new Acl(topic, "User:ann", "*", AclOperation.WRITE, PermissionType.DENY);

    assertThat(access(grant).allowsProducerId()).isTrue();
    assertThat(log.denials()).isEmpty();
    assertThat(access().allowsProducerId()).isFalse();
    assertThat(log.denials().getFirst().decision()).isEqualTo(new Decision.ByDefault(false));
    assertThat(access(grant, deny).allowsProducerId()).isFalse();
    assertThat(log.denials().getFirst().decision()).isEqualTo(new Decision.ByAcl(deny));
  }

  private ClientAccess access(Acl... acls) {
    var authorizer = new Authorizer(Set.of(), false);
    return new ClientAccess(
        authorizer.permissionsOf("User:ann", "10.0.0.1", AclSet.of(List.of(acls))),
        "InitProducerId",
        log);
  }

  /** External tools parse these lines, so the wording must match Kafka's. */
  @Test
  void denialIsLoggedInKafkaFormat() {
    log.logDecision(ApiKeys.FETCH.name, read("orders"), DENIED);
    log.logDecision(
        ApiKeys.FETCH.name,
        read("bills"),
        new Decision.ByAcl(
            new Acl(
                ResourcePattern.prefixed(ResourceType.TOPIC, "b"),
                "User:*",
                "*",
                AclOperation.ALL,
                PermissionType.DENY)));

    assertThat(lines())
        .containsExactly(
            "Principal = User:ann is Denied operation = READ from host = 10.0.0.1 on resource ="
                + " Topic:LITERAL:orders for request = Fetch with resourceRefCount = 1 based on"
                + " rule DefaultDeny",
            "Principal = User:ann is Denied operation = READ from host = 10.0.0.1 on resource ="
                + " Topic:LITERAL:bills for request = Fetch with resourceRefCount = 1 based on rule"
                + " MatchingAcl(acl=StandardAcl[resourceType=TOPIC, resourceName=b,"
                + " patternType=PREFIXED, principal=User:*, host=*, operation=ALL,"
                + " permissionType=DENY])");
  }

  @Test
  void repeatedDenialIsCountedAndLoggedOncePerMinute() {
    for (int second = 0; second < 90; second++) {
      log.logDecision(ApiKeys.FETCH.name, read("orders"), DENIED);
      nowMs += 1_000;
    }

    assertThat(lines()).hasSize(2);
    assertThat(log.denials()).singleElement().extracting(DeniedOperation::times).isEqualTo(90L);
  }

  @Test
  void allowedAndFilteredOperationsAreNotLoggedByDefault() {
    log.logDecision(ApiKeys.FETCH.name, read("orders"), new Decision.SuperUser());
    log.logFiltered(ApiKeys.METADATA.name, read("orders"), DENIED);
    assertThat(lines()).isEmpty();
    assertThat(log.denials()).isEmpty();

    logger.setLevel(Level.TRACE);
    log.logDecision(ApiKeys.FETCH.name, read("orders"), new Decision.SuperUser());
    log.logFiltered(ApiKeys.METADATA.name, read("orders"), DENIED);
    assertThat(lines())
        .hasSize(2)
        .anyMatch(line -> line.contains("is Allowed") && line.endsWith("SuperUser"));
  }

  @Test
  void newlineInResourceNameIsNotLogged() {
    log.logDecision(ApiKeys.FETCH.name, read("a\nPrincipal = User:bob"), DENIED);

    assertThat(lines()).singleElement().asString().doesNotContain("\n");
  }

  @Test
  void oldestDenialsAreEvicted() {
    for (int i = 0; i < 2_000; i++) {
      log.logDecision(ApiKeys.FETCH.name, read("t" + i), DENIED);
      nowMs++;
    }

    assertThat(log.denials()).hasSizeBetween(250, 500);
    assertThat(log.denials().getFirst().subject().name()).isEqualTo("t1999");
    assertThat(log.denials().getLast().subject().name())
        .isEqualTo("t" + (2_000 - log.denials().size()));
  }

  @Test
  void denialLoggingIsRateLimited() {
    for (int i = 0; i < 2_000; i++) {
      log.logDecision(ApiKeys.METADATA.name, read("t" + i), DENIED);
    }
    assertThat(lines()).hasSize(101).last().asString().contains("suppressing the rest");

    nowMs += 1_000;
    log.logDecision(ApiKeys.METADATA.name, read("later"), DENIED);
    assertThat(lines()).last().asString().contains("Topic:LITERAL:later");
  }
}
