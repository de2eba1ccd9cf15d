package io.dure.broker.security;

import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.wire.Request;
import io.dure.wire.WireError;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.CreateDelegationTokenResponseData;
import org.apache.kafka.common.message.DescribeDelegationTokenRequestData;
import org.apache.kafka.common.message.DescribeDelegationTokenResponseData;
import org.apache.kafka.common.message.ExpireDelegationTokenRequestData;
import org.apache.kafka.common.message.ExpireDelegationTokenResponseData;
import org.apache.kafka.common.message.RenewDelegationTokenRequestData;
import org.apache.kafka.common.message.RenewDelegationTokenResponseData;

/**
 * The delegation token APIs (API keys 38 to 41). Dure does not issue delegation tokens, and
 * responds like an Apache Kafka broker that has no token secret key configured.
 */
public final class DelegationTokenApis {
  private static final short FIRST_VERSION_WITH_REQUESTER = 3;
  private static final int NO_TIME_MS = -1;

  private DelegationTokenApis() {}

  /**
   * Returns the error for a request. Unauthenticated clients get the error that token requests are
   * not allowed.
   */
  private static WireError error(RequestContext context) {
    return isAnonymous(context)
        ? WireError.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED
        : WireError.DELEGATION_TOKEN_AUTH_DISABLED;
  }

  private static boolean isAnonymous(RequestContext context) {
    return context.principal().equals(Request.ANONYMOUS);
  }

  private static int timeMs(RequestContext context) {
    return isAnonymous(context) ? NO_TIME_MS : 0;
  }

  public static void create(
      CreateDelegationTokenRequestData request,
      RequestContext context,
      Reply<CreateDelegationTokenResponseData> reply) {
    String[] requester = context.principal().split(":", 2);
    boolean isForOther =
        request.ownerPrincipalName() != null && !request.ownerPrincipalName().isEmpty();
    int timeMs = timeMs(context);
    var response =
        new CreateDelegationTokenResponseData()
            .setErrorCode(error(context).code())
            .setPrincipalType(isForOther ? request.ownerPrincipalType() : requester[0])
            .setPrincipalName(isForOther ? request.ownerPrincipalName() : requester[1])
            .setIssueTimestampMs(timeMs)
            .setExpiryTimestampMs(timeMs)
            .setMaxTimestampMs(timeMs);
    if (context.version() >= FIRST_VERSION_WITH_REQUESTER) {
      response
          .setTokenRequesterPrincipalType(requester[0])
          .setTokenRequesterPrincipalName(requester[1]);
    }
    reply.send(response);
  }

  public static void renew(
      RenewDelegationTokenRequestData request,
      RequestContext context,
      Reply<RenewDelegationTokenResponseData> reply) {
    reply.send(
        new RenewDelegationTokenResponseData()
            .setErrorCode(error(context).code())
            .setExpiryTimestampMs(timeMs(context)));
  }

  public static void expire(
      ExpireDelegationTokenRequestData request,
      RequestContext context,
      Reply<ExpireDelegationTokenResponseData> reply) {
    reply.send(
        new ExpireDelegationTokenResponseData()
            .setErrorCode(error(context).code())
            .setExpiryTimestampMs(timeMs(context)));
  }

  public static void describe(
      DescribeDelegationTokenRequestData request,
      RequestContext context,
      Reply<DescribeDelegationTokenResponseData> reply) {
    reply.send(new DescribeDelegationTokenResponseData().setErrorCode(error(context).code()));
  }
}
