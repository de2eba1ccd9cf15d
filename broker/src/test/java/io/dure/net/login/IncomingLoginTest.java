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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The order of a login's requests, and what each is answered. */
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

  /** The body of an answer, whose header has no tagged fields. */
  private static ByteBufferAccessor body(ResponseFrame frame) {
    ByteBuffer bytes = ((ResponseFrame.Bytes) frame).bytes().duplicate();
    assertThat(bytes.getInt()).isEqualTo(bytes.remaining());
    assertThat(bytes.getInt()).as("correlation id").isEqualTo(7);
    return new ByteBufferAccessor(bytes);
  }

  private static SaslAuthenticateResponseData authenticated(ResponseFrame frame) {
    ByteBufferAccessor in = body(frame);
    in.readByte(); // no tagged fields
    return new SaslAuthenticateResponseData(in, (short) 2);
  }

  private static SaslAuthenticateResponseData failure(LoginStep step) {
    assertThat(step).isInstanceOf(LoginStep.Fail.class);
    return authenticated(((LoginStep.Fail) step).answer().orElseThrow());
  }

  private LoginStep logIn(String mechanism, byte[] token) throws Exception {
    IncomingLogin login = accounts.logins().begin();
    assertThat(step(login, handshake(mechanism, 1))).isInstanceOf(LoginStep.Answer.class);
    return step(login, token(token));
  }

  /** Logs in as brokers do, by any mechanism; returns the last step. */
  private LoginStep logIn(Mechanism mechanism, String user, String password) throws Exception {
    var client = new OutgoingLogin(new BrokerAccount(mechanism, user, password));
    IncomingLogin login = accounts.logins().begin();
    OutgoingLogin.Step next = client.begin();
    LoginStep last = new LoginStep.Dispatch();
    while (next instanceof OutgoingLogin.Step.Send(ByteBuffer frame)) {
      last = step(login, frame.slice(4, frame.remaining() - 4));
      ResponseFrame answer =
          switch (last) {
            case LoginStep.Answer(var sent) -> sent;
            case LoginStep.Complete(var _, var sent) -> sent;
            case LoginStep.Fail(var sent, var _) -> sent.orElseThrow();
            default -> throw new AssertionError(last.toString());
          };
      ByteBuffer bytes = ((ResponseFrame.Bytes) answer).bytes();
      next = client.onAnswer(bytes.slice(4, bytes.remaining() - 4));
    }
    assertThat(next)
        .isInstanceOf(
            last instanceof LoginStep.Complete
                ? OutgoingLogin.Step.Complete.class
                : OutgoingLogin.Step.Refused.class);
    return last;
  }

  // ---- the usual order

  @Test
  void aLoginByPlainIsAnsweredWithAnEmptyToken() throws Exception {
    IncomingLogin login = accounts.logins().begin();

    assertThat(step(login, apiVersions("test"))).isInstanceOf(LoginStep.Dispatch.class);
    assertThat(step(login, handshake("PLAIN", 1))).isInstanceOf(LoginStep.Answer.class);
    LoginStep last = step(login, token(plain("alice", "wonder")));

    var complete = (LoginStep.Complete) last;
    assertThat(complete.session().principal()).isEqualTo("User:alice");
    assertThat(authenticated(complete.answer()).authBytes()).isEmpty();
    assertThat(authenticated(complete.answer()).sessionLifetimeMs()).isZero();
  }

  @ParameterizedTest
  @EnumSource(names = "OAUTHBEARER", mode = EnumSource.Mode.EXCLUDE)
  void aStoredPasswordServesEveryMechanism(Mechanism mechanism) throws Exception {
    assertThat(logIn(mechanism, "bob", "builder")).isInstanceOf(LoginStep.Complete.class);
    assertThat(logIn(mechanism, "bob", "Builder")).isInstanceOf(LoginStep.Fail.class);
    assertThat(logIn(mechanism, "bo", "builder")).isInstanceOf(LoginStep.Fail.class);
  }

  @Test
  void oldClientsSendTokensWithoutHeaders() throws Exception {
    IncomingLogin login = accounts.logins().begin();
    step(login, handshake("PLAIN", 0));

    LoginStep last = step(login, ByteBuffer.wrap(plain("alice", "wonder")));

    assertThat(last).isInstanceOf(LoginStep.Complete.class);
    var answer = (ResponseFrame.Bytes) ((LoginStep.Complete) last).answer();
    assertThat(answer.bytes()).isEqualTo(ByteBuffer.allocate(4)); // a length of 0

    IncomingLogin wrong = accounts.logins().begin();
    step(wrong, handshake("PLAIN", 0));
    LoginStep failed = step(wrong, ByteBuffer.wrap(plain("alice", "no")));
    assertThat(((LoginStep.Fail) failed).answer()).as("they could not read one").isEmpty();
  }

  // ---- another order

  @Test
  void whoDoesNotLogInIsHungUpOn() throws Exception {
    for (ByteBuffer first :
        List.of(
            request(ApiKeys.METADATA, 9, new MetadataRequestData()),
            token(plain("alice", "wonder")),
            ByteBuffer.wrap("GET / HTTP/1.1".getBytes(StandardCharsets.US_ASCII)),
            ByteBuffer.allocate(0))) {
      assertThat(step(accounts.logins().begin(), first)).isInstanceOf(LoginStep.HangUp.class);
    }
  }

  @Test
  void theApiVersionsAreToldOnceUnlessTheRequestWasRefused() throws Exception {
    IncomingLogin login = accounts.logins().begin();
    ByteBuffer future = apiVersions("test");
    future.putShort(2, (short) 99);

    assertThat(step(login, future)).isInstanceOf(LoginStep.Dispatch.class);
    assertThat(step(login, apiVersions("not a name"))).isInstanceOf(LoginStep.Dispatch.class);
    assertThat(step(login, apiVersions("test"))).isInstanceOf(LoginStep.Dispatch.class);
    assertThat(step(login, apiVersions("test"))).isInstanceOf(LoginStep.HangUp.class);
    assertThat(step(login, future)).isInstanceOf(LoginStep.HangUp.class);
  }

  @Test
  void aRequestInTheMiddleOfALoginIsAnsweredWithIllegalState() throws Exception {
    IncomingLogin login = accounts.logins().begin();
    step(login, handshake("PLAIN", 1));

    var request =
        new MetadataRequestData()
            .setTopics(List.of(new MetadataRequestData.MetadataRequestTopic().setName("t")));
    LoginStep step = step(login, request(ApiKeys.METADATA, 8, request));

    var answer =
        new MetadataResponseData(body(((LoginStep.Fail) step).answer().orElseThrow()), (short) 8);
    assertThat(answer.topics().iterator().next().errorCode())
        .isEqualTo(WireError.ILLEGAL_SASL_STATE.code());
  }

  @Test
  void aMechanismThatIsNotEnabledIsAnsweredWithThoseThatAre() throws Exception {
    accounts.only(Mechanism.SCRAM_SHA_512);
    for (String other : List.of("PLAIN", "GSSAPI", "x\ny")) {
      LoginStep step = step(accounts.logins().begin(), handshake(other, 1));

      var failed = (LoginStep.Fail) step;
      assertThat(failed.reason()).contains("SCRAM-SHA-512").doesNotContain("\n");
      var answer = new SaslHandshakeResponseData(body(failed.answer().orElseThrow()), (short) 1);
      assertThat(answer.errorCode()).isEqualTo(WireError.UNSUPPORTED_SASL_MECHANISM.code());
      assertThat(answer.mechanisms()).containsExactly("SCRAM-SHA-512");
    }
  }

  // ---- failures

  @Test
  void nobodyLearnsWhichUsersExist() throws Exception {
    for (Mechanism mechanism : List.of(Mechanism.PLAIN, Mechanism.SCRAM_SHA_256)) {
      List<SaslAuthenticateResponseData> answers = new ArrayList<>();
      for (String user : List.of("bob", "alice", "nobody")) {
        answers.add(failureOf(mechanism, user));
      }
      assertThat(answers).allMatch(answers.getFirst()::equals);
      assertThat(answers.getFirst().errorCode())
          .isEqualTo(WireError.SASL_AUTHENTICATION_FAILED.code());
    }
  }

  /** OutgoingLogin sends version 1 of SaslAuthenticate, whose header has no tagged fields. */
  private SaslAuthenticateResponseData failureOf(Mechanism mechanism, String user)
      throws Exception {
    var failed = (LoginStep.Fail) logIn(mechanism, user, "wrong");
    ByteBuffer bytes = ((ResponseFrame.Bytes) failed.answer().orElseThrow()).bytes().duplicate();
    bytes.position(8);
    return new SaslAuthenticateResponseData(new ByteBufferAccessor(bytes), (short) 1);
  }

  @Test
  void theSaltOfAUserWhoDoesNotExistLooksLikeOthersAndStays() throws Exception {
    Logins logins = accounts.logins();
    List<String> challenges = new ArrayList<>();
    for (String user : List.of("nobody", "nobody", "somebody")) {
      IncomingLogin login = logins.begin();
      step(login, handshake("SCRAM-SHA-256", 1));
      byte[] first = ("n,,n=" + user + ",r=abc").getBytes(StandardCharsets.UTF_8);
      var answer = (LoginStep.Answer) step(login, token(first));
      String text = new String(authenticated(answer.frame()).authBytes(), StandardCharsets.UTF_8);
      challenges.add(text.replaceFirst("r=[^,]*", ""));
    }

    assertThat(challenges.get(0)).isEqualTo(challenges.get(1)).endsWith("i=4096");
    assertThat(challenges.get(2)).isNotEqualTo(challenges.get(0));
  }

  private static String text(LoginStep step) {
    byte[] token = authenticated(((LoginStep.Answer) step).frame()).authBytes();
    return new String(token, StandardCharsets.UTF_8);
  }

  /** Salt and iterations, from a broker that has just started. */
  private String challenge(String mechanism, String user) throws Exception {
    byte[] first = ("n,,n=" + user + ",r=abc").getBytes(StandardCharsets.UTF_8);
    return text(logIn(mechanism, first)).replaceFirst("r=[^,]*,", "");
  }

  private static byte[] salt(String challenge) {
    return Base64.getDecoder().decode(challenge.substring(2, challenge.indexOf(',')));
  }

  @Test
  void unknownUserGetsTheIterationsOfStoredOnesAndTheSameSaltFromEveryBroker() throws Exception {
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
  void unknownUserGetsABinarySaltWhereStoredOnesHaveOne() throws Exception {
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
                  .doesNotContain("wrong", "invalid credentials"));
    }
  }

  @Test
  void logDoesNotCallAPasswordWrongThatWasCorrectOrNotChecked() throws Exception {
    byte[] asBob = "bob\0alice\0wonder".getBytes(StandardCharsets.UTF_8);
    byte[] garbage = "s3cret".getBytes(StandardCharsets.UTF_8);

    assertThat(reason(logIn("PLAIN", asBob))).contains("authorization id");
    assertThat(reason(logIn("PLAIN", garbage))).endsWith("malformed");
    assertThat(reason(logIn("SCRAM-SHA-256", garbage))).endsWith("malformed");
    assertThat(reason(logIn(Mechanism.SCRAM_SHA_256, "alice", "wonder")))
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
  void theLogNamesOnlyUsersWhoExist() throws Exception {
    assertThat(((LoginStep.Fail) logIn("PLAIN", plain("alice", "no"))).reason()).contains("alice");
    assertThat(((LoginStep.Fail) logIn("PLAIN", plain("s3cret", "no"))).reason())
        .doesNotContain("s3cret");
  }

  @Test
  void anAuthorizationIdOtherThanTheUserIsRefused() throws Exception {
    byte[] asBob = "bob\0alice\0wonder".getBytes(StandardCharsets.UTF_8);

    assertThat(failure(logIn("PLAIN", asBob)).errorMessage()).contains("authorization id");
  }

  @Test
  void untilTheUsersAreKnownNobodyIsToldThatAPasswordIsWrong() throws Exception {
    accounts.setKnown(false);

    assertThat(logIn("PLAIN", plain("bob", "builder"))).isInstanceOf(LoginStep.HangUp.class);
    assertThat(logIn("SCRAM-SHA-256", "n,,n=bob,r=a".getBytes(StandardCharsets.UTF_8)))
        .isInstanceOf(LoginStep.HangUp.class);
    assertThat(logIn("PLAIN", plain("alice", "wonder"))).isInstanceOf(LoginStep.Complete.class);
  }

  // ---- brokers

  @ParameterizedTest
  @EnumSource(names = "OAUTHBEARER", mode = EnumSource.Mode.EXCLUDE)
  void brokersLogInBeforeAnyMetadataAreKnown(Mechanism mechanism) throws Exception {
    accounts.brokers(mechanism, "broker", "between us").setKnown(false);

    assertThat(logIn(mechanism, "broker", "between us")).isInstanceOf(LoginStep.Complete.class);
    accounts.setKnown(true);
    assertThat(logIn(mechanism, "broker", "other")).isInstanceOf(LoginStep.Fail.class);
  }

  /** Otherwise whoever changes that user's password ends the connections between brokers. */
  @Test
  void aStoredPasswordOfTheBrokersUserDoesNotKeepThemOut() throws Exception {
    accounts
        .brokers(Mechanism.SCRAM_SHA_256, "broker", "between us")
        .store(ScramMechanism.SHA_256, "broker", "new", 4_096);

    assertThat(logIn(Mechanism.SCRAM_SHA_256, "broker", "between us"))
        .isInstanceOf(LoginStep.Complete.class);
    assertThat(logIn("PLAIN", plain("broker", "new"))).isInstanceOf(LoginStep.Complete.class);
  }

  // ---- logging in again

  @Test
  void aSessionIsRenewedByTheSameUserAndMechanism() throws Exception {
    Logins logins = accounts.plain("carol", "c").logins();
    var before = new Session(Mechanism.PLAIN, "alice", OptionalLong.of(5));

    IncomingLogin same = logins.renew(before);
    step(same, handshake("PLAIN", 1));
    assertThat(step(same, token(plain("alice", "wonder")))).isInstanceOf(LoginStep.Complete.class);

    IncomingLogin other = logins.renew(before);
    step(other, handshake("PLAIN", 1));
    assertThat(failure(step(other, token(plain("carol", "c")))).errorMessage())
        .startsWith("Cannot change principals during re-authentication");

    IncomingLogin changed = logins.renew(before);
    assertThat(step(changed, handshake("SCRAM-SHA-256", 1))).isInstanceOf(LoginStep.Answer.class);
    assertThat(step(changed, token(new byte[0]))).isInstanceOf(LoginStep.Fail.class);
  }
}
