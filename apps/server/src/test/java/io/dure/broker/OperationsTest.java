package io.dure.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.dure.broker.operation.Operation;
import io.dure.broker.operation.Permission.Grant;
import io.dure.broker.request.Denial;
import io.dure.broker.request.FakeAccess;
import io.dure.broker.request.ResourcePermission;
import io.dure.metadata.Access;
import io.dure.metadata.MetadataRecord;
import io.dure.rpc.AdminRequest;
import io.dure.wire.Apis;
import io.dure.wire.Request;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Walks the table of operations, and verifies each row with its examples on a secure broker with
 * the real controller. The examples are in {@link PermissionsTable} and {@link AdminExamples}.
 */
class OperationsTest {
  /**
   * A request in either of the two protocols.
   *
   * @param prepare returns a function that sends the request with the given permissions
   */
  private record Example(
      String operation,
      Set<ResourcePermission> needs,
      Optional<String> secret,
      Function<AuthorizationFixture, Function<Access, Response>> prepare) {}

  private record Response(boolean isDenied, String text) {}

  private record Outcome(
      Response response, boolean changed, boolean changedMetadata, List<String> audited) {}

  private static final List<Example> EXAMPLES =
      Stream.concat(
              PermissionsTable.rules().stream().map(OperationsTest::ofKafka),
              AdminExamples.all().stream().map(OperationsTest::ofAdmin))
          .toList();

  private static Example ofKafka(PermissionsRule rule) {
    return new Example(
        rule.api().name,
        rule.needs().keySet(),
        rule.secret(),
        fixture -> {
          ApiMessage request = rule.request().apply(fixture);
          return access -> {
            ApiMessage response = fixture.call(rule.api(), rule.version(), request, access);
            if (response instanceof CreateTopicsResponseData created) {
              created
                  .topics()
                  .forEach(
                      it -> it.setTopicConfigErrorCode((short) 0)); // not a denial of the request
            }
            return new Response(
                !PermissionsTableTest.denials(rule, response).isEmpty(), response.toString());
          };
        });
  }

  private static Example ofAdmin(AdminExamples.Example example) {
    return new Example(
        example.request().apply(fixture()).getClass().getSimpleName(),
        example.needs(),
        example.secret(),
        fixture -> {
          AdminRequest<?> request = example.request().apply(fixture);
          return access -> {
            Object response = fixture.call(request, access);
            if (response instanceof Denial denial) {
              assertThat(denial.error().name()).as(denial.text()).endsWith("AUTHORIZATION_FAILED");
            }
            return new Response(response instanceof Denial, response.toString());
          };
        });
  }

  private static AuthorizationFixture fixture() {
    var fixture = new AuthorizationFixture(true);
    RealController.attach(fixture.cluster);
    return fixture;
  }

  private static Outcome run(Example example, String principal, Access access) {
    AuthorizationFixture fixture = fixture();
    Function<Access, Response> send = example.prepare().apply(fixture);
    RealController.attach(fixture.cluster); // so that it knows the records that the example wrote
    String state = fixture.state();
    List<MetadataRecord> metadata = fixture.metadata();
    fixture.audited.clear();
    fixture.cluster.principal = principal;

    Response response = send.apply(access);

    List<String> audited = List.copyOf(fixture.audited);
    return new Outcome(
        response, !fixture.state().equals(state), !fixture.metadata().equals(metadata), audited);
  }

  private static Outcome run(Example example) {
    return run(example, "User:ann", FakeAccess.of(example.needs()));
  }

  private static List<Example> examples(Operation operation) {
    List<Example> examples =
        EXAMPLES.stream().filter(it -> it.operation().equals(operation.name())).toList();
    assertThat(examples).as("the examples of " + operation.name()).isNotEmpty();
    return examples;
  }

  private static void forEveryOperation(Consumer<Operation> test) {
    assertAll(
        fixture().table.rows().stream()
            .map(it -> () -> assertAll(it.name(), () -> test.accept(it))));
  }

  private static Stream<String> records(Class<?> type) {
    return type.isSealed()
        ? Stream.of(type.getPermittedSubclasses()).flatMap(OperationsTest::records)
        : Stream.of(type.getSimpleName());
  }

  @Test
  void everyApiAndAdminRequestHasOneRow() {
    assertThat(fixture().table.rows())
        .map(Operation::name)
        .doesNotHaveDuplicates()
        .containsExactlyInAnyOrderElementsOf(
            Stream.concat(
                    Apis.table().keySet().stream().map(it -> it.name), records(AdminRequest.class))
                .toList());
  }

  /** A repeated request for a restore point only causes another point. */
  @Test
  void clientsRepeatNoChangeExceptTheRequestForARestorePoint() {
    List<String> changes =
        fixture().table.rows().stream()
            .filter(it -> it.effect() == Operation.Effect.CHANGE)
            .map(Operation::name)
            .filter(it -> !it.equals("CreateRestorePoint"))
            .toList();
    for (AdminExamples.Example example : AdminExamples.all()) {
      AdminRequest<?> request = example.request().apply(fixture());
      String name = request.getClass().getSimpleName();
      assertThat(request.isRepeatable()).as(name).isEqualTo(!changes.contains(name));
    }
  }

  @Test
  void declaredPermissionsAreThoseOfTheExamples() {
    forEveryOperation(operation -> {
      assertThat(
              examples(operation).stream()
                  .flatMap(it -> it.needs().stream())
                  .map(it -> new Grant(it.operation(), it.type()))
                  .collect(Collectors.toSet()))
          .isEqualTo(Set.copyOf(operation.permission().grants()));
    });
  }

  @Test
  void requestWithoutOneOfItsPermissionsIsDeniedAndChangesNothing() {
    forEveryOperation(operation -> {
      for (Example example : examples(operation)) {
        for (ResourcePermission missing : example.needs()) {
          Set<ResourcePermission> others = new HashSet<>(example.needs());
          others.remove(missing);

          Outcome outcome = run(example, "User:ann", FakeAccess.of(others));

          assertThat(outcome)
              .as("without " + missing)
              .matches(it -> it.response().isDenied() || example.secret().isPresent(), "is denied")
              .matches(
                  it -> example.secret().stream().noneMatch(it.response().text()::contains),
                  "omits the secret")
              .matches(it -> !it.changed() && it.audited().isEmpty(), "changes nothing");
        }
      }
    });
  }

  @Test
  void anonymousSuperUserIsDeniedOnlyIfLoginIsRequired() {
    forEveryOperation(operation -> {
      Outcome outcome = run(examples(operation).getFirst(), Request.ANONYMOUS, Access.ALL);

      assertThat(outcome.response().isDenied()).isEqualTo(operation.permission().requiresLogin());
      assertThat(outcome.response().isDenied() && outcome.changed()).isFalse();
    });
  }

  @Test
  @Tag("slow")
  void authorizedRequestHasTheDeclaredEffect() {
    forEveryOperation(operation -> {
      List<Outcome> outcomes = new ArrayList<>();
      for (Example example : examples(operation)) {
        Outcome outcome = run(example);
        assertThat(outcome.response().isDenied()).as("%s", outcome).isFalse();
        example.secret().ifPresent(it -> assertThat(outcome.response().text()).contains(it));
        outcomes.add(outcome);
      }

      switch (operation.effect()) {
        case READ -> assertThat(outcomes).allMatch(it -> !it.changed() && it.audited().isEmpty());
        case TRAFFIC ->
            assertThat(outcomes).allMatch(it -> !it.changedMetadata() && it.audited().isEmpty());
        case CHANGE ->
            assertThat(outcomes)
                .anyMatch(Outcome::changed)
                .filteredOn(Outcome::changed)
                .allSatisfy(it ->
                    assertThat(it.audited())
                        .isNotEmpty()
                        .allMatch(line -> line.startsWith("User:ann, test at ")));
      }
    });
  }

  static Stream<PermissionsRule> rulesWithDryRun() {
    return PermissionsTable.rules().stream()
        .filter(rule ->
            Stream.of(rule.api().messageType.newRequest().getClass().getMethods())
                .anyMatch(it -> it.getName().equals("setValidateOnly")));
  }

  @ParameterizedTest
  @MethodSource("rulesWithDryRun")
  void dryRunChangesNothingAndIsNotAudited(PermissionsRule rule)
      throws ReflectiveOperationException {
    AuthorizationFixture fixture = fixture();
    ApiMessage request = rule.request().apply(fixture);
    request.getClass().getMethod("setValidateOnly", boolean.class).invoke(request, true);
    String state = fixture.state();

    fixture.call(rule.api(), rule.version(), request);

    assertThat(fixture.state()).isEqualTo(state);
    assertThat(fixture.audited).isEmpty();
  }

  /** A row could otherwise lose its {@code requiresLogin} without failing a test. */
  @Test
  void operationsThatGiveLastingAccessRequireLogin() {
    assertThat(fixture().table.rows())
        .filteredOn(it ->
            it.name()
                .matches(".*(JoinTokens?|Authority|Mirror|Source)|(Create|Delete)Acls|AlterUser.*"))
        .isNotEmpty()
        .allMatch(it -> it.permission().requiresLogin());
  }
}
