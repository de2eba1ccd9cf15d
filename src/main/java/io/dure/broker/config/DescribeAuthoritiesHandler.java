package io.dure.broker.config;

import io.dure.broker.request.CertificateAuthorities;
import io.dure.broker.request.CertificateAuthorities.Answer;
import io.dure.broker.request.CertificateAuthorities.Step;
import io.dure.broker.request.Denial;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.security.AclOperation;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.regex.Pattern;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;

/**
 * Shows and changes the certificate authorities of a secure cluster. They are returned by
 * DescribeConfigs as settings of a resource of type 0, as Kafka's Admin client can send only
 * Kafka's requests:
 *
 * <pre>
 *   authorities             changes nothing
 *   authorities.add         has all nodes trust a further authority
 *   authorities.use.NAME    has all nodes take their certificates from an authority
 *   authorities.drop.NAME   has all nodes trust an authority no more
 * </pre>
 */
public final class DescribeAuthoritiesHandler
    implements Handler<DescribeConfigsRequestData, DescribeConfigsResponseData> {
  private static final Pattern NAME =
      Pattern.compile("authorities(\\.add|\\.(use|drop)\\.[\\w.-]{1,1000})?");

  private final CertificateAuthorities authorities;
  private final Executor blocking;

  /**
   * @param blocking runs the steps, which wait for other nodes
   */
  public DescribeAuthoritiesHandler(CertificateAuthorities authorities, Executor blocking) {
    this.authorities = authorities;
    this.blocking = blocking;
  }

  public static boolean isAsked(DescribeConfigsRequestData request) {
    return request.resources().size() == 1
        && request.resources().getFirst().resourceType() == DescribeBalanceApi.TYPE
        && NAME.matcher(request.resources().getFirst().resourceName()).matches();
  }

  @Override
  public void handle(
      DescribeConfigsRequestData request,
      RequestContext context,
      Reply<DescribeConfigsResponseData> reply) {
    DescribeConfigsResult result = DescribeBalanceApi.found(request.resources().getFirst());
    var response = new DescribeConfigsResponseData();
    response.results().add(result);
    List<String> words = List.of(result.resourceName().split("\\.", 3));
    Step step = words.size() > 1 ? Step.valueOf(words.get(1).toUpperCase(Locale.ROOT)) : Step.SHOW;
    Optional<Denial> denial =
        Denial.onCluster(
            context.access(), step == Step.SHOW ? AclOperation.DESCRIBE : AclOperation.ALTER);
    if (denial.isEmpty() && step != Step.SHOW && !authorities.equals(CertificateAuthorities.NONE)) {
      denial = Denial.ifAnonymous(context);
    }
    if (denial.isPresent()) {
      refuse(result, denial.get().error(), denial.get().text());
      reply.send(response);
      return;
    }
    String authority = words.size() > 2 ? words.get(2) : "";
    blocking.execute(() -> {
      switch (authorities.take(step, authority)) {
        case Answer.Trusted trusted -> add(result, trusted);
        case Answer.Refused(String reason) -> refuse(result, WireError.INVALID_REQUEST, reason);
      }
      reply.send(response);
    });
  }

  private static void add(DescribeConfigsResult result, Answer.Trusted trusted) {
    trusted
        .nodes()
        .forEach((node, names) ->
            DescribeBalanceApi.add(result, "node." + node, String.join(" ", names), ""));
    DescribeBalanceApi.add(result, "certificates", trusted.certificates(), "");
  }

  private static void refuse(DescribeConfigsResult result, WireError error, String reason) {
    result.setErrorCode(error.code()).setErrorMessage(reason);
  }
}
