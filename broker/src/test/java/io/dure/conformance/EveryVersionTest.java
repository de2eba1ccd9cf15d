package io.dure.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.wire.Apis;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicContainer;
import org.junit.jupiter.api.DynamicNode;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Verifies that every advertised version of every API is implemented and that all other versions
 * are rejected.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class EveryVersionTest {
  @SuppressWarnings("NullAway.Init")
  private BrokerUnderTest broker;

  @SuppressWarnings("NullAway.Init")
  private ConformanceFixture fixture;

  @BeforeAll
  void startBroker(@TempDir Path directory) {
    broker = BrokerUnderTest.broker(directory);
    fixture =
        new ConformanceFixture(broker.address(), "ev" + Long.toString(System.nanoTime(), 36) + "-");
  }

  @AfterAll
  void stopBroker() {
    fixture.close();
    broker.close();
  }

  @Test
  void advertisedVersionsMatchApiTable() {
    if (!broker.isForked()) {
      return;
    }
    assertThat(fixture.advertised().keySet()).isEqualTo(Apis.table().keySet());
    Apis.table()
        .forEach((api, range) -> {
          assertThat(fixture.advertised().get(api).minVersion())
              .as(api.name)
              .isEqualTo(range.announcedMin());
          assertThat(fixture.advertised().get(api).maxVersion())
              .as(api.name)
              .isEqualTo(range.max());
        });
  }

  /**
   * This test fails when an API is added. Add test requests for the API to the class for its
   * family.
   */
  @Test
  void everyApiHasTestRequests() {
    assertThat(RequestCases.all().keySet()).containsAll(Apis.table().keySet());
  }

  @TestFactory
  Stream<DynamicNode> everyAdvertisedVersionIsImplemented() {
    return RequestCases.all().entrySet().stream()
        .filter(api -> fixture.supports(api.getKey()))
        .map(api ->
            DynamicContainer.dynamicContainer(
                api.getKey().name, versionsOf(api.getKey(), api.getValue()).stream()));
  }

  private List<DynamicTest> versionsOf(ApiKeys api, List<RequestCase> requestCases) {
    var tests = new ArrayList<DynamicTest>();
    for (short version = oldestVersion(api); version <= fixture.latest(api); version++) {
      for (RequestCase requestCase : requestCases) {
        if (!requestCase.needs().stream().allMatch(fixture::supports)) {
          continue;
        }
        short asked = version;
        tests.add(
            DynamicTest.dynamicTest(
                "%s %d: %s".formatted(api.name, version, requestCase.name()),
                () -> verifyResponse(api, asked, requestCase)));
      }
    }
    return tests;
  }

  /**
   * Returns the lowest version to test. Produce is advertised from version 0 but supported from
   * version 3 (KAFKA-18659).
   */
  private short oldestVersion(ApiKeys api) {
    short announced = fixture.advertised().get(api).minVersion();
    return (short) Math.max(announced, api.oldestVersion());
  }

  private void verifyResponse(ApiKeys api, short version, RequestCase requestCase) {
    ApiMessage body = requestCase.body().of(version, fixture);
    Optional<RawConnection.Response> response = fixture.sendWithRetries(api, version, body);
    String what = "%s %d, %s".formatted(api.name, version, requestCase.name());
    assertThat(response).as(what + ": the connection was closed").isPresent();

    Set<Errors> errors = new TreeSet<>();
    response.get().fields().errors().forEach(code -> errors.add(Errors.forCode(code)));
    errors.remove(Errors.NONE);
    assertThat(errors)
        .as(what + " returned " + response.get().message())
        .isEqualTo(new TreeSet<>(requestCase.expectedErrors().apply(version)));
    requestCase.check().accept(version, response.get().message());
  }

  // ---- versions and APIs that are not advertised

  @Test
  void unsupportedApiVersionsRequestGetsVersionZeroResponse() {
    ByteBuffer flexible =
        ByteBuffer.allocate(11).put(header(ApiKeys.API_VERSIONS.id, (short) 99, 77));
    fixture.wire().sendFrame(flexible.rewind());

    ByteBuffer response = fixture.wire().receive().orElseThrow();

    assertThat(response.getInt()).as("correlation ID").isEqualTo(77);
    var fields = Fields.of(ApiKeys.API_VERSIONS.messageType.responseSchemas()[0], response);
    assertThat(fields.errors()).containsExactly(Errors.UNSUPPORTED_VERSION.code());
    response.position(4);
    var told =
        new ApiVersionsResponseData(
            new org.apache.kafka.common.protocol.ByteBufferAccessor(response), (short) 0);
    ApiVersion own = told.apiKeys().find(ApiKeys.API_VERSIONS.id);
    assertThat(own.maxVersion())
        .isEqualTo(fixture.advertised().get(ApiKeys.API_VERSIONS).maxVersion());
  }

  @TestFactory
  Stream<DynamicTest> unadvertisedVersionClosesConnection() {
    Set<ApiKeys> served = EnumSet.copyOf(fixture.advertised().keySet());
    served.remove(ApiKeys.API_VERSIONS);
    return served.stream()
        .flatMap(api -> {
          short above = (short) (fixture.advertised().get(api).maxVersion() + 1);
          short below = (short) (oldestVersion(api) - 1);
          return Stream.of(above, below, Short.MAX_VALUE, (short) -1)
              .distinct()
              .map(version ->
                  DynamicTest.dynamicTest(
                      api.name + " " + version,
                      () -> assertClosesConnection(header(api.id, version, 1))));
        });
  }

  @Test
  void unknownApiKeyClosesConnection() {
    assertClosesConnection(header((short) 9_999, (short) 0, 1));
    assertClosesConnection(header((short) -1, (short) 0, 1));
    assertClosesConnection(header(ApiKeys.VOTE.id, (short) 0, 1));
  }

  @Test
  void malformedRequestClosesConnection() {
    assertClosesConnection(ByteBuffer.allocate(0));
    assertClosesConnection(ByteBuffer.allocate(3));
    assertClosesConnection(header(ApiKeys.METADATA.id, (short) 9, 1));
    assertClosesConnection(ByteBuffer.wrap("GET / HTTP/1.1\r\n\r\n".getBytes()));
  }

  private void assertClosesConnection(ByteBuffer frame) {
    try (var wire = new RawConnection(broker.address())) {
      wire.sendFrame(frame);
      assertThat(wire.receive()).isEmpty();
    }
  }

  /** Returns the first 8 bytes of a request header, followed by a null client ID. */
  private static ByteBuffer header(short api, short version, int correlationId) {
    return ByteBuffer.allocate(10)
        .putShort(api)
        .putShort(version)
        .putInt(correlationId)
        .putShort((short) -1)
        .flip();
  }
}
