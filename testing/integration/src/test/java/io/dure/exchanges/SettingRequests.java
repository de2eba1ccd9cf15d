package io.dure.exchanges;

import java.util.List;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.protocol.ApiKeys;

/** Describes and validates single settings, and records the responses. */
final class SettingRequests {
  static final byte TOPIC = 2;
  static final byte BROKER = 4;
  static final byte GROUP = 32;

  private final Exchange exchange;
  private final String group;

  SettingRequests(Exchange exchange, String group) {
    this.exchange = exchange;
    this.group = group;
  }

  /** Records the default of a group setting and whether each of the values is valid. */
  void group(String key, String... values) {
    describe(GROUP, group, key);
    for (String value : values) {
      validate(GROUP, group, key, value);
    }
  }

  void validate(byte type, String name, String key, String value) {
    exchange.sendAndRecord(
        "%s=%s (%d)".formatted(key, value, type),
        ApiKeys.INCREMENTAL_ALTER_CONFIGS,
        1,
        change(type, name, key, value).setValidateOnly(true));
  }

  void describe(byte type, String name, String key) {
    var resource =
        new DescribeConfigsResource()
            .setResourceType(type)
            .setResourceName(name)
            .setConfigurationKeys(List.of(key));
    exchange.sendAndRecord(
        "%s (%d)".formatted(key, type),
        ApiKeys.DESCRIBE_CONFIGS,
        4,
        new DescribeConfigsRequestData().setResources(List.of(resource)));
  }

  static IncrementalAlterConfigsRequestData change(
      byte type, String name, String key, String value) {
    var resource = new AlterConfigsResource().setResourceType(type).setResourceName(name);
    resource.configs().add(new AlterableConfig().setName(key).setValue(value));
    var request = new IncrementalAlterConfigsRequestData();
    request.resources().add(resource);
    return request;
  }
}
