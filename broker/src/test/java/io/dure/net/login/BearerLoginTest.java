package io.dure.net.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dure.wire.RequestFrame;
import io.dure.wire.ResponseFrame;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Logins with tokens of an issuer, by OAUTHBEARER. */
class BearerLoginTest {
  private static final String NEVER = "\"exp\":9000000000";

  @TempDir private Path folder;

  private static ByteBuffer request(ApiKeys api, ApiMessage body) {
    return RequestFrame.encode(api, (short) 1, 7, "test", body);
  }

  private static LoginStep send(IncomingLogin login, byte[] token) {
    LoginStep step =
        login.onFrame(
            request(
                ApiKeys.SASL_AUTHENTICATE, new SaslAuthenticateRequestData().setAuthBytes(token)));
    return ((LoginStep.Compute) step).work().get();
  }

  private static LoginStep logIn(IncomingLogin login, String token) {
    login.onFrame(
        request(
            ApiKeys.SASL_HANDSHAKE, new SaslHandshakeRequestData().setMechanism("OAUTHBEARER")));
    return send(login, ("n,,\1auth=Bearer " + token + "\1\1").getBytes(StandardCharsets.UTF_8));
  }

  private static SaslAuthenticateResponseData answer(ResponseFrame frame) {
    ByteBuffer bytes = ((ResponseFrame.Bytes) frame).bytes().duplicate();
    return new SaslAuthenticateResponseData(new ByteBufferAccessor(bytes.position(8)), (short) 1);
  }

  /** Waits until the issuer's keys are there. */
  private static Logins logins(Map<String, String> settings, String token) throws Exception {
    Logins logins = new Accounts().tokens(settings).logins();
    await().until(() -> !(logIn(logins.begin(), token) instanceof LoginStep.HangUp));
    return logins;
  }

  @Test
  void aTokenOfTheIssuerLogsInForAsLongAsItIsGood() throws Exception {
    var issuer = TokenIssuer.create(folder);
    String token = issuer.token("alice");
    Logins logins = logins(issuer.settings(), token);

    var complete = (LoginStep.Complete) logIn(logins.begin(), token);

    assertThat(complete.session().principal()).isEqualTo("User:alice");
    assertThat(complete.session().endsMs()).isPresent();
    assertThat(answer(complete.answer()).sessionLifetimeMs()).isBetween(3_000_000L, 3_600_000L);
    assertThat(logIn(logins.begin(), issuer.withClaims(NEVER + ",\"sub\":\"alice\"")))
        .as("without iat")
        .isInstanceOf(LoginStep.Complete.class);
  }

  @Test
  void anyOtherTokenIsRefusedInTwoSteps() throws Exception {
    var issuer = TokenIssuer.create(folder);
    Logins logins = logins(issuer.settings(), issuer.token("alice"));
    Path elsewhere = folder.resolve("other");
    assertThat(elsewhere.toFile().mkdir()).isTrue();
    var refused = new HashMap<String, String>();
    refused.put(issuer.token("a", "https://issuer.example", "dure", -600), "expired");
    refused.put(issuer.token("a", "https://issuer.example", "others", 600), "audience");
    refused.put(issuer.token("a", "https://other.example", "dure", 600), "issuer");
    refused.put(TokenIssuer.create(elsewhere).token("a"), "signature");
    refused.put(issuer.unsigned("a"), "no signature");
    refused.put(issuer.withClaims("\"sub\":\"a\""), "no expiration time");
    refused.put(issuer.withClaims(NEVER), "no user name in the claim sub");
    refused.put(issuer.withClaims(NEVER + ",\"sub\":\"a\",\"nbf\":8000000000"), "not valid yet");
    refused.put("abc", "cannot be read");

    refused.forEach((token, reason) -> {
      IncomingLogin login = logins.begin();
      var told = (LoginStep.Answer) logIn(login, token);
      assertThat(answer(told.frame()).errorCode()).isZero();
      assertThat(new String(answer(told.frame()).authBytes(), StandardCharsets.UTF_8))
          .contains("invalid_token");

      var failed = (LoginStep.Fail) send(login, new byte[] {1});
      assertThat(answer(failed.answer().orElseThrow()).errorCode())
          .isEqualTo(WireError.SASL_AUTHENTICATION_FAILED.code());
      assertThat(failed.reason()).contains(reason);
      for (String part : List.of(token.split("\\."))) {
        assertThat(failed.reason()).doesNotContain(part);
      }
    });
  }

  @Test
  void withoutTheKeysNobodyIsToldThatATokenIsWrong() throws Exception {
    var issuer = TokenIssuer.create(folder);
    var settings = new HashMap<>(issuer.settings());
    settings.put(
        "sasl.oauthbearer.jwks.endpoint.url", folder.resolve("missing").toUri().toString());

    Logins logins = new Accounts().tokens(settings).logins();

    assertThat(logIn(logins.begin(), issuer.token("alice"))).isInstanceOf(LoginStep.HangUp.class);
  }
}
