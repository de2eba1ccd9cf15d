package io.dure.backup.store;

import java.io.EOFException;
import java.io.IOException;
import java.time.Duration;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.ResponseTransformer;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/**
 * Reads a range of an S3 object, and requests the rest again if a response is cut.
 *
 * <p>The caller's thread reads the body. It is never interrupted, so it can write the bytes to a
 * file, and nothing is written after a timeout. A read from a silent store ends with the socket's
 * timeout, which may be after the deadline.
 */
final class S3Download implements AutoCloseable {
  /** The limit of the consecutive responses that are cut before {@link #USEFUL_BYTES}. */
  private static final int MAX_RESPONSES = 4;

  private static final int USEFUL_BYTES = 256 << 10;

  private final S3Requests requests;
  private final S3Call call;
  private final GetObjectRequest.Builder object;
  private final long end;
  private long position;
  private long requestedPosition;
  private int responses;
  private ResponseInputStream<GetObjectResponse> body;

  /** Sends the first request, which shows whether the object has the whole range. */
  S3Download(
      S3Requests requests,
      S3Call call,
      GetObjectRequest.Builder object,
      long position,
      int length) {
    this.requests = requests;
    this.call = call;
    this.object = object;
    this.position = position;
    this.end = position + length;
    this.body = requestRest();
  }

  private ResponseInputStream<GetObjectResponse> requestRest() {
    responses++;
    requestedPosition = position;
    var request = object.range("bytes=" + position + "-" + Math.max(position, end - 1)).build();
    ResponseInputStream<GetObjectResponse> rest =
        requests.send(
            call, s3 -> s3.getObject(request, ResponseTransformer.toInputStream(Duration.ZERO)));
    Long announced = rest.response().contentLength();
    if (position > 0 && rest.response().contentRange() == null) {
      rest.abort();
      throw call.permanent(
          "the response is not the requested range. Check that the store, and any proxy in front"
              + " of it, supports the Range header.");
    } else if (announced != null && announced < end - position) {
      rest.abort();
      throw BackupException.damaged(call.url(), "it is too short");
    }
    return rest;
  }

  /** Reads the next {@code count} bytes to the start of {@code target}. */
  void read(byte[] target, int count) {
    for (int done = 0; done < count; ) {

      try {
        int received = body.read(target, done, count - done);
        if (received < 0) {
          throw new EOFException();
        }
        done += received;
        position += received;
        call.onProgress();
      } catch (IOException | SdkException e) {
        if (position - requestedPosition >= USEFUL_BYTES) {
          responses = 0;
        } else if (responses == MAX_RESPONSES) {
          throw call.retriable("the response is incomplete. Check the store and the network.");
        }
        body.abort();
        body = requestRest();
      }
    }
  }

  /** Keeps the connection for other requests, unless a part of the body is unread. */
  @Override
  public void close() {
    if (position < end) {
      body.abort();
      return;
    }
    try {
      body.close();
    } catch (IOException _) {
      // All bytes have arrived.
    }
  }
}
