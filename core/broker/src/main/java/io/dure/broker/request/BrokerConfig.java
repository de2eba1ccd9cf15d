package io.dure.broker.request;

/**
 * A setting of this node, as returned by DescribeConfigs.
 *
 * @param isDefault true if the value is the default and was not configured
 * @param type Kafka's type code: 1 boolean, 2 string, 3 int, 5 long, 6 double, 7 list, or 9
 *     password, whose value is never returned
 */
public record BrokerConfig(
    String name, String value, boolean isDefault, byte type, String documentation) {}
