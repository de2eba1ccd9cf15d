package io.dure.broker.admin;

import io.dure.broker.request.Cluster;
import io.dure.broker.request.Handler;
import java.util.ServiceLoader;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;

/** A service that serves admin requests as earlier releases sent them, within DescribeConfigs. */
public interface EarlierAdminRequests {
  /** Returns a handler that passes all other requests to {@code next}. */
  Handler<DescribeConfigsRequestData, DescribeConfigsResponseData> intercept(
      Handler<DescribeConfigsRequestData, DescribeConfigsResponseData> next,
      AdminApi admin,
      Cluster cluster);

  /** The registered service, or one that intercepts nothing. */
  static EarlierAdminRequests load() {
    return ServiceLoader.load(
            EarlierAdminRequests.class, EarlierAdminRequests.class.getClassLoader())
        .findFirst()
        .orElse((next, _, _) -> next);
  }
}
