package io.dure.broker.request;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.SendBuilder;
import org.apache.kafka.common.requests.ResponseHeader;

/** Records one response and checks that it can be serialized in the request's version. */
public final class FakeReply<R extends ApiMessage> implements Reply<R> {
  private final ApiKeys api;
  private final short version;
  private Optional<R> answer = Optional.empty();
  private Optional<String> closeReason = Optional.empty();
  private boolean silent;

  public FakeReply(ApiKeys api, int version) {
    this.api = api;
    this.version = (short) version;
  }

  @Override
  public void send(R response) {
    assertOpen();
    answer = Optional.of(response);
    var header = new ResponseHeader(1, api.responseHeaderVersion(version));
    SendBuilder.buildResponseSend(header, response, version);
  }

  @Override
  public void completeWithoutResponse() {
    assertOpen();
    silent = true;
  }

  @Override
  public void closeConnection(String reason) {
    assertOpen();
    closeReason = Optional.of(reason);
  }

  private void assertOpen() {
    assertThat(answer.isPresent() || silent || closeReason.isPresent())
        .as("reply was already completed")
        .isFalse();
  }

  public R get() {
    assertThat(answer).as("response").isPresent();
    return answer.get();
  }

  public boolean isOpen() {
    return answer.isEmpty() && !silent && closeReason.isEmpty();
  }

  public boolean isSilent() {
    return silent;
  }

  public Optional<String> closeReason() {
    return closeReason;
  }
}
