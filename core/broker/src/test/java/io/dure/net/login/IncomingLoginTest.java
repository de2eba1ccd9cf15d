package io.dure.net.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.security.ScramCredential;
import io.dure.security.ScramMechanism;
import io.dure.wire.RequestFrame;
import io.dure.wire.ResponseFrame;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.OptionalLong;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the order of SASL requests and the response to each. */
class IncomingLoginTest {
  @SuppressWarnings("NullAway.Init")
  private Accounts accounts;

  @BeforeEach
  void addUsers() throws Exception {
    accounts =
        new Accounts()
            .plain("alice", "wonder")
            .store(ScramMechanism.SHA_256, "bob", "builder", 4_096)
            .store(ScramMechanism.SHA_512, "bob", "builder", 16_384);
  }

  // ---- helpers

  private static ByteBuffer request(ApiKeys api, int version, ApiMessage body) {
    return RequestFrame.encode(api, (short) version, 7, "test", body);
  }

  private static ByteBuffer handshake(String mechanism, int version) {
    return request(
        ApiKeys.SASL_HANDSHAKE, version, new SaslHandshakeRequestData().setMechanism(mechanism));
  }

  private static ByteBuffer token(byte[] token) {
    return request(
        ApiKeys.SASL_AUTHENTICATE, 2, new SaslAuthenticateRequestData().setAuthBytes(token));
  }

  private static byte[] plain(String user, String password) {
    return ("\0" + user + "\0" + password).getBytes(StandardCharsets.UTF_8);
  }

  private static ByteBuffer apiVersions(String software) {
    return request(
        ApiKeys.API_VERSIONS,
        3,
        new ApiVersionsRequestData().setClientSoftwareName(software).setClientSoftwareVersion("1"));
  }

  private static LoginStep step(IncomingLogin login, ByteBuffer frame) {
    LoginStep step = login.onFrame(frame);
    return step instanceof LoginStep.Compute compute ? compute.work().get() : step;
  }

  /** Returns the body of a response whose header has no tagged fields. */
  private static ByteBufferAccessor body(ResponseFrame frame) {
    ByteBuffer bytes = ((ResponseFrame.Bytes) frame).bytes().duplicate();
    assertThat(bytes.getInt()).isEqualTo(bytes.remaining());
    assertThat(bytes.getInt()).as("correlation ID").isEqualTo(7);
    return new ByteBufferAccessor(bytes);
  }

  private static SaslAuthenticateResponseData authenticated(ResponseFrame frame) {
    ByteBufferAccessor in = body(frame);
    in.readByte(); // no tagged fields
    return new SaslAuthenticateResponseData(in, (short) 2);
  }

  private static SaslAuthenticateResponseData failure(LoginStep step) {
    assertThat(step).isInstanceOf(LoginStep.Fail.class);
    return authenticated(((LoginStep.Fail) step).response().orElseThrow());
  }

  private LoginStep authenticate(String mechanism, byte[] token) throws Exception {
    IncomingLogin login = accounts.logins().begin();
    assertThat(step(login, handshake(mechanism, 1))).isInstanceOf(LoginStep.Respond.class);
    return step(login, token(token));
  }

  /** Authenticates as a broker does, with any mechanism, and returns the last step. */
  private LoginStep authenticate(Mechanism mechanism, String user, String password)
      throws Exception {
    var client = new OutgoingLogin(new BrokerAccount(mechanism, user, password));
    IncomingLogin login = accounts.logins().begin();
    OutgoingLogin.Step next = client.begin();
    LoginStep last = new LoginStep.Dispatch();
    while (next instanceof OutgoingLogin.Step.Send(ByteBuffer frame)) {
      last = step(login, frame.slice(4, frame.remaining() - 4));
      ResponseFrame response =
          switch (last) {
            case LoginStep.Respond(var sent) -> sent;
            case LoginStep.Complete(var _, var sent) -> sent;
            case LoginStep.Fail(var sent, var _) -> sent.orElseThrow();
            default -> throw new AssertionError(last.toString());
          };
      ByteBuffer bytes = ((ResponseFrame.Bytes) response).bytes();
      next = client.onResponse(bytes.slice(4, bytes.remaining() - 4));
    }
    assertThat(next)
        .isInstanceOf(
            last instanceof LoginStep.Complete
                ? OutgoingLogin.Step.Complete.class
                : OutgoingLogin.Step.Rejected.class);
    return last;
  }

  // ---- the expected request order

  @Test
  void plainAuthenticationReturnsEmptyToken() throws Exception {
    IncomingLogin login = accounts.logins().begin();

    assertThat(step(login, apiVersions("test"))).isInstanceOf(LoginStep.Dispatch.class);
    assertThat(step(login, handshake("PLAIN", 1))).isInstanceOf(LoginStep.Respond.class);
    LoginStep last = step(login, token(plain("alice", "wonder")));

    var complete = (LoginStep.Complete) last;
    assertThat(complete.session().principal()).isEqualTo("User:alice");
    assertThat(authenticated(complete.response()).authBytes()).isEmpty();
    assertThat(authenticated(complete.response()).sessionLifetimeMs()).isZero();
  }

  @ParameterizedTest
  @Tag("slow")
  @EnumSource(names = "OAUTHBEARER", mode = EnumSource.Mode.EXCLUDE)
  void storedPasswordWorksWithEveryMechanism(Mechanism mechanism) throws Exception {
    assertThat(authenticate(mechanism, "bob", "builder")).isInstanceOf(LoginStep.Complete.class);
    assertThat(authenticate(mechanism, "bob", "Builder")).isInstanceOf(LoginStep.Fail.class);
    assertThat(authenticate(mechanism, "bo", "builder")).isInstanceOf(LoginStep.Fail.class);
  }

  @Test
  void oldClientsSendTokensWithoutHeaders() throws Exception {
    IncomingLogin login = accounts.logins().begin();
    step(login, handshake("PLAIN", 0));

    LoginStep last = step(login, ByteBuffer.wrap(plain("alice", "wonder")));

    assertThat(last).isInstanceOf(LoginStep.Complete.class);
    var response = (ResponseFrame.Bytes) ((LoginStep.Complete) last).response();
    assertThat(response.bytes()).isEqualTo(ByteBuffer.allocate(4)); // a length of 0

    IncomingLogin wrong = accounts.logins().begin();
    step(wrong, handshake("PLAIN", 0));
    LoginStep failed = step(wrong, ByteBuffer.wrap(plain("alice", "no")));
    assertThat(((LoginStep.Fail) failed).response())
        .as("old clients cannot parse an error response")
        .isEmpty();
  }

  // ---- unexpected requests

  @Test
  void requestBeforeHandshakeClosesConnection() throws Exception {
    for (ByteBuffer first :
        List.of(
            request(ApiKeys.METADATA, 9, new MetadataRequestData()),
            token(plain("alice", "wonder")),
            ByteBuffer.wrap("GET / HTTP/1.1".getBytes(StandardCharsets.US_ASCII)),
            ByteBuffer.allocate(0))) {
      assertThat(step(accounts.logins().begin(), first)).isInstanceOf(LoginStep.Disconnect.class);
    }
  }

  @Test
  void apiVersionsMayBeRepeatedOnlyAfterRejection() throws Exception {
    IncomingLogin login = accounts.logins().begin();
    ByteBuffer future = apiVersions("test");
    future.putShort(2, (short) 99);

    assertThat(step(login, future)).isInstanceOf(LoginStep.Dispatch.class);
    assertThat(step(login, apiVersions("not a name"))).isInstanceOf(LoginStep.Dispatch.class);
    assertThat(step(login, apiVersions("test"))).isInstanceOf(LoginStep.Dispatch.class);
    assertThat(step(login, apiVersions("test"))).isInstanceOf(LoginStep.Disconnect.class);
    assertThat(step(login, future)).isInstanceOf(LoginStep.Disconnect.class);
  }

  @Test
  void requestDuringAuthenticationReturnsIllegalSaslState() throws Exception {
    IncomingLogin login = accounts.logins().begin();
    step(login, handshake("PLAIN", 1));

    var request =
        new MetadataRequestData()
            .setTopics(List.of(new MetadataRequestData.MetadataRequestTopic().setName("t")));
    LoginStep step = step(login, request(ApiKeys.METADATA, 8, request));

    var response =
        new MetadataResponseData(body(((LoginStep.Fail) step).response().orElseThrow()), (short) 8);
    assertThat(response.topics().iterator().next().errorCode())
        .isEqualTo(WireError.ILLEGAL_SASL_STATE.code());
  }

  @Test
  void disabledMechanismReturnsEnabledMechanisms() throws Exception {
    accounts.only(Mechanism.SCRAM_SHA_512);
    for (String other : List.of("PLAIN", "GSSAPI", "x\ny")) {
      LoginStep step = step(accounts.logins().begin(), handshake(other, 1));

      var failed = (LoginStep.Fail) step;
      assertThat(failed.reason()).contains("SCRAM-SHA-512").doesNotContain("\n");
      var response =
          new SaslHandshakeResponseData(body(failed.response().orElseThrow()), (short) 1);
      assertThat(response.errorCode()).isEqualTo(WireError.UNSUPPORTED_SASL_MECHANISM.code());
      assertThat(response.mechanisms()).containsExactly("SCRAM-SHA-512");
    }
  }

  // ---- failures

  @Test
  @Tag("slow")
  void failureResponseDoesNotRevealWhetherUserExists() throws Exception {
    for (Mechanism mechanism : List.of(Mechanism.PLAIN, Mechanism.SCRAM_SHA_256)) {
      List<SaslAuthenticateResponseData> responses = new ArrayList<>();
      for (String user : List.of("bob", "alice", "nobody")) {
        responses.add(failureOf(mechanism, user));
      }
      assertThat(responses).allMatch(responses.getFirst()::equals);
      assertThat(responses.getFirst().errorCode())
          .isEqualTo(WireError.SASL_AUTHENTICATION_FAILED.code());
    }
  }

  /** OutgoingLogin sends version 1 of SaslAuthenticate, whose header has no tagged fields. */
  private SaslAuthenticateResponseData failureOf(Mechanism mechanism, String user)
      throws Exception {
    var failed = (LoginStep.Fail) authenticate(mechanism, user, "wrong");
    ByteBuffer bytes = ((ResponseFrame.Bytes) failed.response().orElseThrow()).bytes().duplicate();
    bytes.position(8);
    return new SaslAuthenticateResponseData(new ByteBufferAccessor(bytes), (short) 1);
  }

  @Test
  void unknownUserGetsStablePerUserSalt() throws Exception {
    Logins logins = accounts.logins();
    List<String> challenges = new ArrayList<>();
    for (String user : List.of("nobody", "nobody", "somebody")) {
      IncomingLogin login = logins.begin();
      step(login, handshake("SCRAM-SHA-256", 1));
      byte[] first = ("n,,n=" + user + ",r=abc").getBytes(StandardCharsets.UTF_8);
      var response = (LoginStep.Respond) step(login, token(first));
      String text = new String(authenticated(response.frame()).authBytes(), StandardCharsets.UTF_8);
      challenges.add(text.replaceFirst("r=[^,]*", ""));
    }

    assertThat(challenges.get(0)).isEqualTo(challenges.get(1)).endsWith("i=4096");
    assertThat(challenges.get(2)).isNotEqualTo(challenges.get(0));
  }

  private static String text(LoginStep step) {
    byte[] token = authenticated(((LoginStep.Respond) step).frame()).authBytes();
    return new String(token, StandardCharsets.UTF_8);
  }

  /** Returns the salt and iteration count that a freshly started broker sends. */
  private String challenge(String mechanism, String user) throws Exception {
    byte[] first = ("n,,n=" + user + ",r=abc").getBytes(StandardCharsets.UTF_8);
    return text(authenticate(mechanism, first)).replaceFirst("r=[^,]*,", "");
  }

  private static byte[] salt(String challenge) {
    return Base64.getDecoder().decode(challenge.substring(2, challenge.indexOf(',')));
  }

  @Test
  void unknownUserGetsStoredIterationCountAndSameSaltFromEveryBroker() throws Exception {
    accounts.brokers(Mechanism.SCRAM_SHA_512, "broker", "between us");
    for (String user : List.of("bob", "nobody", "broker")) {
      String challenge = challenge("SCRAM-SHA-512", user);
      assertThat(challenge)
          .as(user)
          .endsWith("i=16384")
          .isEqualTo(challenge("SCRAM-SHA-512", user));
      assertThat(new String(salt(challenge), StandardCharsets.UTF_8)).matches("[0-9a-z]{20,26}");
      assertThat(salt(challenge("SCRAM-SHA-256", user))).isNotEqualTo(salt(challenge));
    }
  }

  @Test
  void unknownUserGetsBinarySaltWhenStoredSaltsAreBinary() throws Exception {
    accounts = new Accounts();
    String binary = Base64.getEncoder().encodeToString(new byte[24]);
    accounts.store(ScramMechanism.SHA_256, "admin", new ScramCredential(binary, "", "", 8_192));

    String challenge = challenge("SCRAM-SHA-256", "nobody");

    assertThat(challenge).endsWith("i=8192");
    assertThat(new String(salt(challenge), StandardCharsets.ISO_8859_1))
        .hasSize(24)
        .doesNotMatch("[0-9a-z]*");
  }

  @Test
  void repeatedClientNonceIsReportedWithItsRemedyAndNotAsWrongPassword() throws Exception {
    for (String user : List.of("bob", "nobody")) {
      IncomingLogin login = accounts.logins().begin();
      step(login, handshake("SCRAM-SHA-256", 1));
      String first =
          text(step(login, token(("n,,n=" + user + ",r=abc").getBytes(StandardCharsets.UTF_8))));
      String last = "c=biws,r=abc" + first.substring(2, first.indexOf(',')) + ",p=AAAA";

      LoginStep failed = step(login, token(last.getBytes(StandardCharsets.UTF_8)));

      assertThat(List.of(failure(failed).errorMessage(), ((LoginStep.Fail) failed).reason()))
          .allSatisfy(each ->
              assertThat(each)
                  .contains("librdkafka before 2.6.1", "sasl.mechanism=PLAIN")
                  .doesNotContain("wrong", "incorrect password", "invalid credentials"));
    }
  }

  @Test
  void logReportsWrongPasswordOnlyAfterFailedCheck() throws Exception {
    byte[] asBob = "bob\0alice\0wonder".getBytes(StandardCharsets.UTF_8);
    byte[] garbage = "s3cret".getBytes(StandardCharsets.UTF_8);

    assertThat(reason(authenticate("PLAIN", asBob))).contains("authorization ID");
    assertThat(reason(authenticate("PLAIN", garbage))).endsWith("malformed");
    assertThat(reason(authenticate("SCRAM-SHA-256", garbage))).endsWith("malformed");
    assertThat(reason(authenticate(Mechanism.SCRAM_SHA_256, "alice", "wonder")))
        .contains("no password for this mechanism");
  }

  private static String reason(LoginStep step) {
    return ((LoginStep.Fail) step).reason();
  }

  @Test
  void malformedJaasConfigIsNotQuoted() {
    String module = "org.apache.kafka.common.security.plain.PlainLoginModule";
    for (String text :
        List.of(
            module + " required username=a password=top s3cret;",
            module + " s3cret;",
            "s3cret required;")) {
      assertThatThrownBy(() -> Jaas.read(Mechanism.PLAIN, text))
          .hasMessageContaining(module + " required")
          .hasMessageNotContaining("s3cret")
          .hasNoCause();
    }
  }

  @Test
  @Tag("slow")
  void logIncludesOnlyExistingUserNames() throws Exception {
    assertThat(((LoginStep.Fail) authenticate("PLAIN", plain("alice", "no"))).reason())
        .contains("alice");
    assertThat(((LoginStep.Fail) authenticate("PLAIN", plain("s3cret", "no"))).reason())
        .doesNotContain("s3cret");
  }

  @Test
  void authorizationIdDifferentFromUserIsRejected() throws Exception {
    byte[] asBob = "bob\0alice\0wonder".getBytes(StandardCharsets.UTF_8);

    assertThat(failure(authenticate("PLAIN", asBob)).errorMessage()).contains("authorization id");
  }

  @Test
  void connectionClosesWithoutFailureUntilCredentialsAreLoaded() throws Exception {
    accounts.setKnown(false);

    assertThat(authenticate("PLAIN", plain("bob", "builder")))
        .isInstanceOf(LoginStep.Disconnect.class);
    assertThat(authenticate("SCRAM-SHA-256", "n,,n=bob,r=a".getBytes(StandardCharsets.UTF_8)))
        .isInstanceOf(LoginStep.Disconnect.class);
    assertThat(authenticate("PLAIN", plain("alice", "wonder")))
        .isInstanceOf(LoginStep.Complete.class);
  }

  @Test
  void userWhoIsLoadedDuringTheLookupIsNotRejected() throws Exception {
    accounts.loadAfterLookups(2);
    assertThat(authenticate("PLAIN", plain("bob", "builder")))
        .isInstanceOf(LoginStep.Disconnect.class);

    accounts.loadAfterLookups(1);
    assertThat(authenticate("SCRAM-SHA-256", "n,,n=bob,r=a".getBytes(StandardCharsets.UTF_8)))
        .isInstanceOf(LoginStep.Disconnect.class);
  }

  @Test
  void passwordThatDiffersFromAnOutdatedSnapshotIsNotRejected() throws Exception {
    assertThat(scramWithAnotherPassword()).isInstanceOf(LoginStep.Fail.class);
    accounts.setOutdated();

    assertThat(scramWithAnotherPassword()).isInstanceOf(LoginStep.Disconnect.class);
    assertThat(authenticate("PLAIN", plain("bob", "newer")))
        .isInstanceOf(LoginStep.Disconnect.class);
    assertThat(authenticate("PLAIN", plain("bob", "builder")))
        .isInstanceOf(LoginStep.Complete.class);
  }

  private LoginStep scramWithAnotherPassword() throws Exception {
    IncomingLogin login = accounts.logins().begin();
    step(login, handshake("SCRAM-SHA-256", 1));
    var first =
        (LoginStep.Respond) step(login, token("n,,n=bob,r=a".getBytes(StandardCharsets.UTF_8)));
    ByteBuffer challenge = ((ResponseFrame.Bytes) first.frame()).bytes();
    String nonce =
        StandardCharsets.ISO_8859_1
            .decode(challenge)
            .toString()
            .replaceFirst("(?s).*(r=a\\w+),s=.*", "$1");
    String proof = Base64.getEncoder().encodeToString(new byte[32]);
    return step(login, token(("c=biws," + nonce + ",p=" + proof).getBytes(StandardCharsets.UTF_8)));
  }

  // ---- brokers

  @ParameterizedTest
  @Tag("slow")
  @EnumSource(names = "OAUTHBEARER", mode = EnumSource.Mode.EXCLUDE)
  void brokersAuthenticateBeforeMetadataIsLoaded(Mechanism mechanism) throws Exception {
    accounts.brokers(mechanism, "broker", "between us").setKnown(false);

    assertThat(authenticate(mechanism, "broker", "between us"))
        .isInstanceOf(LoginStep.Complete.class);
    accounts.setKnown(true);
    assertThat(authenticate(mechanism, "broker", "other")).isInstanceOf(LoginStep.Fail.class);
  }

  /** Otherwise changing that user's stored password would break the connections between brokers. */
  @Test
  void storedPasswordOfBrokerUserDoesNotLockOutBrokers() throws Exception {
    accounts
        .brokers(Mechanism.SCRAM_SHA_256, "broker", "between us")
        .store(ScramMechanism.SHA_256, "broker", "new", 4_096);

    assertThat(authenticate(Mechanism.SCRAM_SHA_256, "broker", "between us"))
        .isInstanceOf(LoginStep.Complete.class);
    assertThat(authenticate("PLAIN", plain("broker", "new")))
        .isInstanceOf(LoginStep.Complete.class);
  }

  // ---- re-authentication

  @Test
  void reauthenticationRequiresSameUserAndMechanism() throws Exception {
    Logins logins = accounts.plain("carol", "c").logins();
    var before = new Session(Mechanism.PLAIN, "alice", OptionalLong.of(5), 0);

    IncomingLogin same = logins.renew(before);
    step(same, handshake("PLAIN", 1));
    assertThat(step(same, token(plain("alice", "wonder")))).isInstanceOf(LoginStep.Complete.class);

    IncomingLogin other = logins.renew(before);
    step(other, handshake("PLAIN", 1));
    assertThat(failure(step(other, token(plain("carol", "c")))).errorMessage())
        .startsWith("Cannot change principals during re-authentication");

    IncomingLogin changed = logins.renew(before);
    assertThat(step(changed, handshake("SCRAM-SHA-256", 1))).isInstanceOf(LoginStep.Respond.class);
    assertThat(step(changed, token(new byte[0]))).isInstanceOf(LoginStep.Fail.class);
  }
}
