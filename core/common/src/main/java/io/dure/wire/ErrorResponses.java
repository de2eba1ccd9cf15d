package io.dure.wire;

import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractRequest;

/** Builds the response with which Apache Kafka rejects a whole request. */
public final class ErrorResponses {
  private ErrorResponses() {}

  /** Returns empty if Kafka considers the request malformed, and closes the connection instead. */
  public static Optional<ApiMessage> of(
      ApiMessage request, short version, WireError error, String message) {
    if (request instanceof DescribeUserScramCredentialsRequestData it && it.users() == null) {
      it.setUsers(List.of()); // also means all users; Kafka's class fails for null
    }
    try {
      ByteBufferAccessor bytes = MessageUtil.toByteBufferAccessor(request, version);
      return Optional.of(
          AbstractRequest.parseRequest(ApiKeys.forId(request.apiKey()), version, bytes)
              .request
              .getErrorResponse(Errors.forCode(error.code()).exception(message))
              .data());
    } catch (RuntimeException e) {
      return Optional.empty();
    }
  }
}
