package io.dure.backup.store;

import java.nio.ByteBuffer;
import java.util.List;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.utils.Md5Utils;

/** The objects of an S3 bucket below {@code root}, which is empty or ends with a slash. */
record S3Bucket(Stores stores, String name, String root) implements Bucket {
  @Override
  public String urlOf(String key) {
    return "s3://" + name + "/" + root + key;
  }

  @Override
  public void put(String key, Content content) {
    var request = PutObjectRequest.builder().bucket(name).key(root + key);
    ContentStreamProvider bytes = () -> ContentStream.of(content);
    S3Requests.Request<?> put =
        s3 ->
            s3.putObject(
                request.contentMD5(Md5Utils.md5AsBase64(bytes.newStream())).build(),
                RequestBody.fromContentProvider(bytes, content.sizeBytes(), "binary/octet-stream"));
    send("write", key, put);
  }

  @Override
  public ByteBuffer get(String key, long position, int length) {
    String range = "bytes=" + position + "-" + (position + Math.max(1, length) - 1);
    var request = GetObjectRequest.builder().bucket(name).key(root + key).range(range).build();
    ByteBuffer bytes = send("read", key, s3 -> s3.getObject(request, S3Requests.upTo(length)));
    if (bytes.limit() < length) {
      throw BackupException.damaged(urlOf(key), "it is too short");
    }
    return bytes;
  }

  /** Skips folders, and the keys beyond the prefix that SeaweedFS can return. */
  @Override
  public List<Entry> list(String prefix, String after, int limit) {
    var request = ListObjectsV2Request.builder().bucket(name).prefix(root + prefix).maxKeys(limit);
    request.startAfter(after.compareTo(prefix) > 0 ? root + after : null);
    return send(
        "list",
        prefix,
        s3 ->
            s3.listObjectsV2Paginator(request.build()).contents().stream()
                .filter(it -> it.key().startsWith(root + prefix) && !it.key().endsWith("/"))
                .limit(limit)
                .map(it -> new Entry(it.key().substring(root.length()), it.size()))
                .toList());
  }

  @Override
  public void delete(String key) {
    try {
      send("delete", key, s3 -> s3.deleteObject(it -> it.bucket(name).key(root + key)));
    } catch (BackupException e) {
      if (!e.isDamage()) { // some stores report that the object is missing
        throw e;
      }
    }
  }

  private <T> T send(String verb, String key, S3Requests.Request<T> request) {
    return stores.s3().send(verb, urlOf(key), request);
  }
}
