package io.dure.broker.admin;

import io.dure.broker.request.Cluster;
import io.dure.broker.request.Handler;
import java.util.ServiceLoader;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;

/**
 * A service that handles admin requests in the format of earlier releases, which embedded them in
 * DescribeConfigs.
 */
public interface EarlierAdminRequests {
  /** Returns a handler that passes all other requests to {@code next}. */
  Handler<DescribeConfigsRequestData, DescribeConfigsResponseData> intercept(
      Handler<DescribeConfigsRequestData, DescribeConfigsResponseData> next,
      AdminApi admin,
      Cluster cluster);

  /** Returns the registered service, or a no-op implementation if none is registered. */
  static EarlierAdminRequests load() {
    return ServiceLoader.load(
            EarlierAdminRequests.class, EarlierAdminRequests.class.getClassLoader())
        .findFirst()
        .orElse((next, _, _) -> next);
  }
}
