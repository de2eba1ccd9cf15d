package io.dure.rpc;

import io.dure.codec.Schema;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;

/** Encodes requests and their responses. Decoding throws {@link io.dure.codec.MalformedData}. */
public final class RequestCodec {
  private static final ClassValue<Class<?>> RESPONSE_TYPES =
      new ClassValue<>() {
        @Override
        protected Class<?> computeValue(Class<?> request) {
          for (Type each : request.getGenericInterfaces()) {
            if (each instanceof ParameterizedType generic
                && TypedRequest.class.isAssignableFrom((Class<?>) generic.getRawType())
                && generic.getActualTypeArguments()[0] instanceof Class<?> response) {
              return response;
            }
          }
          throw new IllegalArgumentException(request + " does not declare its response type");
        }
      };

  private RequestCodec() {}

  public static ByteBuffer encode(TypedRequest<?> request) {
    return Schema.of(TypedRequest.class).encode(request);
  }

  public static TypedRequest<?> decode(ByteBuffer bytes) {
    return Schema.of(TypedRequest.class).decode(bytes);
  }

  public static <R> ByteBuffer encodeResponse(TypedRequest<R> request, R response) {
    return responseSchema(request).encode(response);
  }

  public static <R> R decodeResponse(TypedRequest<R> request, ByteBuffer bytes) {
    return responseSchema(request).decode(bytes);
  }

  /** Returns the response type, which is the type argument of the request's record. */
  public static Class<?> responseType(Class<?> request) {
    return RESPONSE_TYPES.get(request);
  }

  @SuppressWarnings("unchecked") // the class is the type argument R
  public static <R> Schema<R> responseSchema(TypedRequest<R> request) {
    return Schema.of((Class<R>) responseType(request.getClass()));
  }
}
