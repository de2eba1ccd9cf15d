package io.dure.metadata.format;

import io.dure.codec.FieldReader;
import io.dure.codec.FieldWriter;
import io.dure.metadata.JoinTokenImage;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.QuotaEntity;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.PatternType;
import io.dure.security.PermissionType;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import io.dure.security.ScramCredential;
import io.dure.security.ScramMechanism;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Encodes and decodes the fields of ACL, credential, quota and join token records for {@link
 * MetadataCodec}.
 */
final class SecurityFields {
  private SecurityFields() {}

  static FieldWriter write(FieldWriter out, Acl acl) {
    return out.varlong(acl.resource().type().code())
        .varlong(acl.resource().patternType().code())
        .text(acl.resource().name())
        .text(acl.principal())
        .text(acl.host())
        .varlong(acl.operation().code())
        .varlong(acl.permission().code());
  }

  static Acl acl(FieldReader in) {
    int type = in.varlongAsInt();
    int patternType = in.varlongAsInt();
    String name = in.text();
    String principal = in.text();
    String host = in.text();
    int operation = in.varlongAsInt();
    int permission = in.varlongAsInt();
    return new Acl(
        new ResourcePattern(
            known(ResourceType.find(type), "resource type", type),
            known(PatternType.find(patternType), "pattern type", patternType),
            name),
        principal,
        host,
        known(AclOperation.find(operation), "operation", operation),
        known(PermissionType.find(permission), "permission", permission));
  }

  static FieldWriter write(FieldWriter out, MetadataRecord.ScramCredentialChanged r) {
    out.text(r.user()).varlong(r.mechanism().code()).bool(r.credential().isPresent());
    r.credential()
        .ifPresent(credential ->
            out.text(credential.salt())
                .text(credential.storedKey())
                .text(credential.serverKey())
                .varlong(credential.iterations()));
    return out;
  }

  static MetadataRecord.ScramCredentialChanged credential(FieldReader in) {
    String user = in.text();
    int mechanism = in.varlongAsInt();
    Optional<ScramCredential> credential =
        !in.bool()
            ? Optional.empty()
            : Optional.of(new ScramCredential(in.text(), in.text(), in.text(), in.varlongAsInt()));
    return new MetadataRecord.ScramCredentialChanged(
        user, known(ScramMechanism.find(mechanism), "SCRAM mechanism", mechanism), credential);
  }

  static FieldWriter write(FieldWriter out, MetadataRecord.QuotaChanged r) {
    out.varlong(r.entity().parts().size());
    r.entity().parts().forEach(part -> out.varlong(part.kind().code()).optionalText(part.name()));
    out.text(r.key()).bool(r.value().isPresent());
    r.value().ifPresent(out::float64);
    return out;
  }

  static MetadataRecord.QuotaChanged quota(FieldReader in) {
    int count = in.count();
    List<QuotaEntity.Part> parts = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      int kind = in.varlongAsInt();
      parts.add(
          new QuotaEntity.Part(
              known(QuotaEntity.Kind.find(kind), "quota entity type", kind), in.optionalText()));
    }
    String key = in.text();
    Optional<Double> value = !in.bool() ? Optional.empty() : Optional.of(in.float64());
    return new MetadataRecord.QuotaChanged(new QuotaEntity(parts), key, value);
  }

  static JoinTokenImage joinToken(FieldReader in) {
    return new JoinTokenImage(
        in.text(), in.varlong(), in.varlongAsInt(), in.varlongAsInt(), in.bool(), in.text());
  }

  private static <T> T known(Optional<T> found, String what, int code) {
    return found.orElseThrow(() ->
        MetadataFormatException.ofLaterRelease(
            ("unknown %s %d in a metadata record; the metadata requires a newer release than"
                    + " this broker runs")
                .formatted(what, code)));
  }
}
