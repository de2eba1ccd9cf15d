package io.dure.broker.config;

import io.dure.config.Setting;
import io.dure.metadata.TopicSettings;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicConfigs;

/** Maps topic settings to Kafka's messages. */
public final class TopicConfigs {
  private TopicConfigs() {}

  /** The settings of a new topic, for the CreateTopics response. */
  public static List<CreatableTopicConfigs> echo(TopicSettings inForce) {
    List<CreatableTopicConfigs> echo = new ArrayList<>();
    for (Setting<?> setting : inForce.shown()) {
      TopicSettings.Layer effective = inForce.layers(setting).getFirst();
      echo.add(
          new CreatableTopicConfigs()
              .setName(setting.key())
              .setValue(effective.value())
              .setConfigSource(effective.source().code()));
    }
    return echo;
  }
}
