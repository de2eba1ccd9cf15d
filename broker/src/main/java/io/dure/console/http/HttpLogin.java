package io.dure.console.http;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsExchange;
import io.dure.base.JsonWriter;
import io.dure.console.login.Accounts;
import io.dure.console.login.PasswordLogin;
import io.dure.console.login.PasswordLogin.Outcome;
import io.dure.console.login.Sessions;
import io.dure.console.login.Visitor;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Finds out who sends a request over HTTP: by the cookie of a session, by name and password (HTTP
 * Basic, for programs), or by a certificate. Serves {@code /api/login} and {@code /api/logout}.
 */
public final class HttpLogin {
  /** The value of {@link OriginCheck#OUR_HEADER} while nobody uses the page that asks. */
  private static final String IDLE = "idle";

  private static final String BASIC = "Basic ";

  private final Accounts accounts;
  private final PasswordLogin passwords;
  private final Sessions sessions;
  private final String cookie;

  /** Who has sent a request, or what he is answered if that is not known. */
  private sealed interface Admission {
    record Known(Visitor visitor) implements Admission {}

    record Refused(Answer answer) implements Admission {}
  }

  /**
   * @param nowMs monotonic time
   * @param port of the console. Cookies are for all ports of a host, where other brokers may have
   *     their consoles.
   */
  public HttpLogin(Accounts accounts, LongSupplier nowMs, int port) {
    this.accounts = accounts;
    this.passwords = new PasswordLogin(accounts, nowMs);
    this.sessions = new Sessions(accounts, nowMs);
    this.cookie = "dure-" + port;
  }

  /** The page for those only who have logged in. */
  public HttpPage guard(Page page) {
    return (exchange, query) ->
        switch (admit(exchange)) {
          case Admission.Known(Visitor visitor) -> page.answer(query.by(visitor));
          case Admission.Refused(Answer answer) -> answer;
        };
  }

  private Admission admit(HttpExchange exchange) {
    String host = host(exchange);
    String page = header(exchange, OriginCheck.OUR_HEADER).orElse("");
    Optional<String> user =
        session(exchange).flatMap(key -> sessions.user(key, !page.equals(IDLE)));
    if (user.isPresent()) {
      return new Admission.Known(new Visitor("User:" + user.get(), host, true));
    }
    Optional<String> given =
        header(exchange, "Authorization")
            .filter(value -> value.regionMatches(true, 0, BASIC, 0, BASIC.length()))
            .map(value -> value.substring(BASIC.length()).strip());
    if (given.isPresent()) {
      return byPassword(given.get(), host, page);
    }
    return certificate(exchange)
        .<Admission>map(principal -> new Admission.Known(new Visitor(principal, host, false)))
        .orElseGet(() -> new Admission.Refused(unknown("log in first", page)));
  }

  private Admission byPassword(String given, String host, String page) {
    String[] parts;
    try {
      String text = new String(Base64.getDecoder().decode(given), StandardCharsets.UTF_8);
      parts = text.split(":", 2);
    } catch (IllegalArgumentException e) {
      parts = new String[0];
    }
    if (parts.length < 2) {
      return new Admission.Refused(unknown("the Authorization header is not NAME:PASSWORD", page));
    }
    Outcome outcome = passwords.check(parts[0], parts[1], host);
    return outcome instanceof Outcome.Right
        ? new Admission.Known(new Visitor("User:" + parts[0], host, false))
        : new Admission.Refused(refusal(outcome, page));
  }

  /** A browser asks for a name and password by itself, unless one of the console's pages does. */
  private static Answer unknown(String reason, String page) {
    if (!page.isEmpty()) {
      return Answer.refused(401, reason);
    }
    return Answer.refused(
            401,
            reason
                + "; the users are those of the cluster, and programs send HTTP Basic: curl -u"
                + " NAME")
        .with("WWW-Authenticate", "Basic realm=\"Dure\", charset=\"UTF-8\"");
  }

  private static Answer refusal(Outcome outcome, String page) {
    return switch (outcome) {
      case Outcome.Right _ -> throw new IllegalArgumentException("nothing to refuse");
      case Outcome.Wrong _ -> unknown("the name or the password is wrong", page);
      case Outcome.TooEarly(long waitMs) -> {
        long seconds = (waitMs + 999) / 1_000;
        yield Answer.refused(429, "too many wrong passwords; try again in %d s".formatted(seconds))
            .with("Retry-After", String.valueOf(seconds));
      }
      case Outcome.Busy _ ->
          Answer.refused(503, "too many logins at a time; try again in a moment");
      case Outcome.Undecided _ ->
          Answer.refused(
              503,
              "this broker has no connection to the others yet and does not know all users; try"
                  + " again in a moment, or at another broker");
    };
  }

  /** Begins a session. */
  public Answer login(HttpExchange exchange, Query query) {
    if (!query.isPost() || !query.path().equals("/api/login")) {
      return Answer.refused(404, "POST /api/login takes 'user' and 'password'");
    }
    String user = query.needed("user");
    Outcome outcome = passwords.check(user, query.needed("password"), host(exchange));
    if (!(outcome instanceof Outcome.Right(String passwordVersion))) {
      return refusal(outcome, "login");
    }
    session(exchange).ifPresent(sessions::end);
    String key = sessions.begin(user, passwordVersion);
    return Answer.json(new JsonWriter().begin().put("user", user).end().toString())
        .with("Set-Cookie", cookie(exchange, key, ""));
  }

  /** Ends the session, if there is one. */
  public Answer logout(HttpExchange exchange, Query query) {
    if (!query.isPost() || !query.path().equals("/api/logout")) {
      return Answer.refused(404, "POST /api/logout ends a session");
    }
    session(exchange).ifPresent(sessions::end);
    return Answer.json("{}").with("Set-Cookie", cookie(exchange, "", "; Max-Age=0"));
  }

  private String cookie(HttpExchange exchange, String key, String more) {
    // A proxy in front of the console may accept HTTPS: the browser knows.
    boolean isEncrypted =
        exchange instanceof HttpsExchange
            || header(exchange, "Origin").filter(from -> from.startsWith("https://")).isPresent();
    return "%s=%s; Path=/; HttpOnly; SameSite=Strict%s%s"
        .formatted(cookie, key, isEncrypted ? "; Secure" : "", more);
  }

  /** The key of the session that the request names. */
  private Optional<String> session(HttpExchange exchange) {
    return exchange.getRequestHeaders().getOrDefault("Cookie", List.of()).stream()
        .flatMap(line -> Stream.of(line.split(";", -1)))
        .map(String::strip)
        .filter(each -> each.startsWith(cookie + "="))
        .map(each -> each.substring(cookie.length() + 1))
        .findFirst();
  }

  private Optional<String> certificate(HttpExchange exchange) {
    List<X509Certificate> chain = HttpsPolicy.clientCertificates(exchange);
    return chain.isEmpty() ? Optional.empty() : accounts.principal(chain);
  }

  private static Optional<String> header(HttpExchange exchange, String name) {
    return Optional.ofNullable(exchange.getRequestHeaders().getFirst(name));
  }

  private static String host(HttpExchange exchange) {
    return exchange.getRemoteAddress().getAddress().getHostAddress();
  }

  /** A page that needs more of a request than its values. */
  public interface HttpPage {
    Answer answer(HttpExchange exchange, Query query) throws IOException;
  }
}
