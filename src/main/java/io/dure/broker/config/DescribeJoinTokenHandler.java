package io.dure.broker.config;

import io.dure.broker.request.Denial;
import io.dure.broker.request.Handler;
import io.dure.broker.request.JoinTokens;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.metadata.JoinTokenImage;
import io.dure.security.AclOperation;
import io.dure.wire.WireError;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;

/**
 * Manages join tokens for a client that has logged in and has ALTER on the cluster. The operations
 * are resources of type 0 in DescribeConfigs, as Kafka's Admin client can send only Kafka's
 * requests:
 *
 * <pre>
 *   join.token.MINUTES[.uses.N]     returns a new token as the setting "token"
 *   join.token.list                 one setting per id: STATE END_MS USES MAX_USES|- CREATOR
 *   join.token.revoke.ID[.END_MS]   returns no setting
 * </pre>
 */
public final class DescribeJoinTokenHandler
    implements Handler<DescribeConfigsRequestData, DescribeConfigsResponseData> {
  private static final Pattern CREATE =
      Pattern.compile("join\\.token\\.(\\d{1,6})(?:\\.uses\\.(\\d{1,9}))?");
  private static final Pattern REVOKE =
      Pattern.compile("join\\.token\\.revoke\\.([0-9a-f]{16})(?:\\.(\\d{1,13}))?");
  private static final String LIST = "join.token.list";

  private final Optional<JoinTokens> tokens;
  private final Executor blocking;

  /**
   * @param tokens empty unless the node is secure
   * @param blocking runs the operations, which wait for the controller
   */
  public DescribeJoinTokenHandler(Optional<JoinTokens> tokens, Executor blocking) {
    this.tokens = tokens;
    this.blocking = blocking;
  }

  public static boolean isAsked(DescribeConfigsRequestData request) {
    if (request.resources().size() != 1
        || request.resources().getFirst().resourceType() != DescribeBalanceApi.TYPE) {
      return false;
    }
    String name = request.resources().getFirst().resourceName();
    return name.equals(LIST) || CREATE.matcher(name).matches() || REVOKE.matcher(name).matches();
  }

  @Override
  public void handle(
      DescribeConfigsRequestData request,
      RequestContext context,
      Reply<DescribeConfigsResponseData> reply) {
    DescribeConfigsResult result = DescribeBalanceApi.found(request.resources().getFirst());
    var response = new DescribeConfigsResponseData();
    response.results().add(result);
    Optional<Denial> denial = denial(context);
    if (denial.isPresent()) {
      result.setErrorCode(denial.get().error().code()).setErrorMessage(denial.get().text());
      reply.send(response);
      return;
    }
    String client = context.principal() + " at " + context.clientHost();
    blocking.execute(() -> {
      try {
        serve(tokens.orElseThrow(), result, client);
      } catch (JoinTokens.Rejected e) {
        result.setErrorCode(e.error().code()).setErrorMessage(e.getMessage());
      }
      reply.send(response);
    });
  }

  private Optional<Denial> denial(RequestContext context) {
    return Denial.onCluster(context.access(), AclOperation.ALTER)
        .or(() ->
            tokens.isPresent()
                ? Denial.ifAnonymous(context)
                : Optional.of(
                    new Denial(
                        WireError.INVALID_REQUEST,
                        "There are no join tokens: this cluster was not made by --secure.")));
  }

  private static void serve(JoinTokens tokens, DescribeConfigsResult result, String client)
      throws JoinTokens.Rejected {
    Matcher create = CREATE.matcher(result.resourceName());
    Matcher revoke = REVOKE.matcher(result.resourceName());
    if (create.matches()) {
      String uses = create.group(2);
      OptionalInt maxUses =
          uses == null ? OptionalInt.empty() : OptionalInt.of(Integer.parseInt(uses));
      String token = tokens.create(Integer.parseInt(create.group(1)), maxUses, client);
      DescribeBalanceApi.add(result, "token", token, "");
    } else if (revoke.matches()) {
      String end = revoke.group(2);
      OptionalLong endMs =
          end == null ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(end));
      tokens.revoke(revoke.group(1), endMs, client);
    } else {
      tokens
          .list()
          .forEach(each -> DescribeBalanceApi.add(result, each.token().id(), row(each), ""));
    }
  }

  private static String row(JoinTokens.Listed listed) {
    JoinTokenImage token = listed.token();
    return String.join(
        " ",
        listed.state().name().toLowerCase(Locale.ROOT),
        Long.toString(token.endMs()),
        Integer.toString(token.uses()),
        token.isLimited() ? Integer.toString(token.maxUses()) : "-",
        token.creator());
  }
}
