package io.nexus.statemachine.codec;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.CredentialCommand;
import io.nexus.statemachine.command.CredentialCommand.AdminGuard;
import io.nexus.statemachine.command.CredentialCommand.CreateCredential;
import io.nexus.statemachine.command.CredentialCommand.ExpireCredential;
import io.nexus.statemachine.command.CredentialCommand.RestoreCredential;
import io.nexus.statemachine.command.CredentialCommand.RevokeCredential;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.Expiry;
import io.nexus.statemachine.model.Grants;
import io.nexus.statemachine.model.Role;
import java.nio.ByteBuffer;
import java.util.List;

/** Encodes the row of a {@link Credential}, and the commands that embed it. {@link OutcomeCodec} embeds it too. */
public final class CredentialCodec {
    static final int CREATE = 110;
    static final int EXPIRE = 111;
    static final int REVOKE = 112;
    static final int RESTORE = 113;

    private static final int VERSION = 1;

    /** A flag in the field of the kind: grants follow the times. Without grants, the bytes are those of level 1. */
    private static final int HAS_GRANTS = 0x40;

    /** Another such flag, of level 4: a gateway id comes last. */
    private static final int HAS_GATEWAY = 0x20;

    private static final Credential.Kind[] KINDS = Credential.Kind.values();
    private static final Role[] ROLES = Role.values();

    private CredentialCodec() {}

    public static byte[] encode(Credential credential) {
        return Framed.encode(VERSION, credential, CredentialCodec::write);
    }

    /** Decodes a credential, or throws {@link MalformedBytesException}. */
    public static Credential decode(ByteBuffer buffer) {
        return Framed.decode(buffer, VERSION, "a credential", CredentialCodec::read);
    }

    static void write(ByteWriter writer, Credential credential) {
        Grants grants = credential.limits().grants();
        String gateway = credential.limits().gateway();
        writer.string(credential.name())
                .vint31(credential.kind().ordinal()
                        | (grants.isEmpty() ? 0 : HAS_GRANTS)
                        | (gateway.isEmpty() ? 0 : HAS_GATEWAY));
        writeStrings(writer, credential.verifiers());
        writer.vint31(credential.role().ordinal());
        writeStrings(writer, credential.limits().pools());
        writeStrings(writer, credential.limits().spaces());
        writeStrings(writer, credential.limits().isps());
        writer.vint31(credential.rateLimit())
                .vint(credential.createdMillis())
                .vint(credential.expiresMillis())
                .vint(credential.revokedMillis());
        if (!grants.isEmpty()) {
            writeStrings(writer, grants.ranges());
            writeStrings(writer, grants.attributes());
            writer.bool(grants.singleReplica());
        }
        if (!gateway.isEmpty()) {
            writer.string(gateway);
        }
    }

    static Credential read(ByteReader reader) {
        String name = reader.string();
        int kindAndFlag = reader.vint31();
        int kind = kindAndFlag & ~(HAS_GRANTS | HAS_GATEWAY);
        if (kind >= KINDS.length) {
            throw reader.malformed("Credential kind " + kind + " is unknown");
        }
        List<String> verifiers = readStrings(reader);
        Role role = ROLES[reader.vint(ROLES.length - 1)];
        List<String> pools = readStrings(reader);
        List<String> spaces = readStrings(reader);
        List<String> isps = readStrings(reader);
        int rateLimit = reader.vint31();
        long created = reader.vint();
        long expires = reader.vint();
        long revoked = reader.vint();
        Grants grants = (kindAndFlag & HAS_GRANTS) == 0 ? Grants.NONE : readGrants(reader);
        boolean hasGateway = (kindAndFlag & HAS_GATEWAY) != 0;
        String gateway = hasGateway ? reader.string() : "";
        if (hasGateway && gateway.isEmpty()) {
            throw reader.malformed("A credential announces a gateway id, but has none");
        }
        Credential.Limits limits = new Credential.Limits(pools, spaces, isps, grants, gateway);
        return new Credential(name, KINDS[kind], verifiers, role, limits, rateLimit, created, expires, revoked);
    }

    private static Grants readGrants(ByteReader reader) {
        Grants grants = new Grants(readStrings(reader), readStrings(reader), reader.bool());
        if (grants.isEmpty()) {
            throw reader.malformed("A credential announces grants, but has none");
        }
        return grants;
    }

    static void writeCommand(ByteWriter writer, CredentialCommand command) {
        if (command instanceof CreateCredential create) {
            write(writer.u8(CREATE), create.credential());
            writeExpiry(writer, create.expiry());
        } else if (command instanceof ExpireCredential expire) {
            writeExpiry(writer.u8(EXPIRE).string(expire.name()), expire.expiry());
            writeGuard(writer, expire.guard());
        } else if (command instanceof RevokeCredential revoke) {
            writeGuard(writer.u8(REVOKE).string(revoke.name()), revoke.guard());
        } else {
            write(writer.u8(RESTORE), ((RestoreCredential) command).credential());
        }
    }

    static Command readCommand(int type, ByteReader reader) {
        return switch (type) {
            case CREATE -> new CreateCredential(read(reader), readExpiry(reader));
            case EXPIRE -> new ExpireCredential(reader.string(), readExpiry(reader), readGuard(reader));
            case REVOKE -> new RevokeCredential(reader.string(), readGuard(reader));
            default -> new RestoreCredential(read(reader));
        };
    }

    private static void writeExpiry(ByteWriter writer, Expiry expiry) {
        writer.vint(expiry.millis()).bool(expiry.isRelative());
    }

    private static Expiry readExpiry(ByteReader reader) {
        return new Expiry(reader.vint(), reader.bool());
    }

    private static void writeGuard(ByteWriter writer, AdminGuard guard) {
        writeStrings(writer.bool(guard.force()), guard.configuredHashes());
    }

    private static AdminGuard readGuard(ByteReader reader) {
        return new AdminGuard(reader.bool(), readStrings(reader));
    }

    private static void writeStrings(ByteWriter writer, List<String> strings) {
        ListCodec.write(writer, strings, ByteWriter::string);
    }

    private static List<String> readStrings(ByteReader reader) {
        return ListCodec.read(reader, 1, ByteReader::string);
    }
}
