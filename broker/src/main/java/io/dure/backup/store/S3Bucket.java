package io.dure.backup.store;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.utils.Md5Utils;

/** The objects of an S3 bucket below {@code root}, which is empty or ends with a slash. */
record S3Bucket(S3Requests requests, String name, String root) implements Bucket {
  @Override
  public String urlOf(String key) {
    return "s3://" + name + "/" + root + key;
  }

  @Override
  public void put(String key, Content content) {
    var request = PutObjectRequest.builder().bucket(name).key(root + key);
    var body =
        RequestBody.fromContentProvider(
            () -> new ContentStream(content), content.sizeBytes(), "application/octet-stream");
    try {
      request.contentMD5(Md5Utils.md5AsBase64(new ContentStream(content)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    requests.send("write", urlOf(key), s3 -> s3.putObject(request.build(), body));
  }

  @Override
  public ByteBuffer get(String key, long position, int length) {
    String range = "bytes=" + position + "-" + (position + Math.max(1, length) - 1);
    var request = GetObjectRequest.builder().bucket(name).key(root + key).range(range).build();
    return requests.send(
        "read",
        urlOf(key),
        s3 ->
            s3.getObject(request, (response, body) -> read(key, response, body, position, length)));
  }

  private ByteBuffer read(
      String key, GetObjectResponse response, InputStream body, long position, int length) {
    if (position > 0 && response.contentRange() == null) {
      throw BackupException.permanent("The store of " + urlOf(key) + " does not support ranges.");
    } else if (response.contentLength() != null && response.contentLength() < length) {
      long size = position + response.contentLength();
      throw BackupException.damaged(urlOf(key), "it has only " + size + " bytes");
    }
    byte[] bytes = new byte[length];
    try {
      if (body.readNBytes(bytes, 0, length) < length) {
        throw new IOException("the response is incomplete");
      }
    } catch (IOException e) {
      throw RetryableException.create(e.getMessage(), e);
    }
    return ByteBuffer.wrap(bytes);
  }

  @Override
  public List<Entry> list(String prefix, String after, int limit) {
    var request = ListObjectsV2Request.builder().bucket(name).prefix(root + prefix).maxKeys(limit);
    request.startAfter(after.compareTo(prefix) > 0 ? root + after : null);
    return requests.send(
        "list",
        urlOf(prefix),
        s3 -> {
          List<Entry> found = new ArrayList<>();
          // A page may be short. It may also have folders and, in SeaweedFS, keys beyond the
          // prefix.
          for (S3Object object : s3.listObjectsV2Paginator(request.build()).contents()) {
            if (object.key().startsWith(root + prefix) && !object.key().endsWith("/")) {
              found.add(new Entry(object.key().substring(root.length()), object.size()));
            }
            if (found.size() == limit) {
              break;
            }
          }
          return found;
        });
  }

  @Override
  public void delete(String key) {
    try {
      requests.send(
          "delete", urlOf(key), s3 -> s3.deleteObject(it -> it.bucket(name).key(root + key)));
    } catch (BackupException e) {
      if (!e.isDamage()) { // some stores report that the object is missing
        throw e;
      }
    }
  }
}
