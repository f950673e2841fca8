package io.nexus.cli.system;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Runs FreeRADIUS on loopback as an ISP's AAA server that knows nothing of Nexus. It accepts every user who has
 * {@link Radclient#PASSWORD}, by PAP, CHAP, MS-CHAP or PEAP, and echoes the user name in a Reply-Message.
 */
final class AaaServer implements AutoCloseable {
    static final String SECRET = "testing123";

    private final Path dir;
    private final int authPort = FreePorts.udp();
    private final int accountingPort = FreePorts.udp();
    private final Daemon daemon;

    /** Additional configuration: text for the top level, and for the sections of the same names. */
    record Extension(String global, String modules, String postAuth, String accounting) {}

    /** @param users entries of the users file */
    AaaServer(Path dir, SelfSignedCertificate certificate, String users) throws IOException {
        this(dir, certificate, users, new Extension("", "", "", ""));
    }

    AaaServer(Path dir, SelfSignedCertificate certificate, String users, Extension extension) throws IOException {
        this.dir = Files.createDirectories(dir);
        Files.writeString(dir.resolve("accounting"), "");
        Files.writeString(
                dir.resolve("users"),
                "DEFAULT Cleartext-Password := \"" + Radclient.PASSWORD + "\"\n\tFall-Through = yes\n" + users);
        Files.writeString(dir.resolve("radiusd.conf"), configuration(certificate, extension));
        daemon = new Daemon(dir.resolve("log"), "freeradius", "-f", "-l", "stdout", "-d", dir.toString())
                .awaitLog("Ready to process requests");
    }

    int authPort() {
        return authPort;
    }

    /** Returns the server as an element of {@code upstreams} in the clients file. */
    String address() {
        return "127.0.0.1:" + authPort + ":" + accountingPort;
    }

    /** Returns a client that bypasses Nexus. */
    Radclient client() throws IOException {
        return new Radclient(dir.resolve("client"), authPort, accountingPort, SECRET, Map.of());
    }

    /** Returns a user's accounting records, such as {@code Start 10.0.0.2}, or {@code Start none} without an address. */
    List<String> accountingOf(String user) throws IOException {
        return Files.readAllLines(dir.resolve("accounting")).stream()
                .filter(line -> line.startsWith(user + " "))
                .map(line -> line.substring(user.length() + 1))
                .toList();
    }

    void kill() {
        daemon.kill();
    }

    @Override
    public void close() {
        kill();
    }

    private String configuration(SelfSignedCertificate certificate, Extension extension) {
        return """
                confdir = %1$s
                logdir = %1$s
                run_dir = %1$s
                libdir = /usr/lib/freeradius
                max_requests = 16384
                log {
                  auth = yes
                }
                security {
                  reject_delay = 0
                  status_server = yes
                }
                thread pool {
                  start_servers = 2
                  max_servers = 2
                  min_spare_servers = 1
                  max_spare_servers = 2
                }
                client loopback {
                  ipaddr = 127.0.0.0/8
                  secret = %2$s
                }
                %7$s
                modules {
                  pap {
                  }
                  chap {
                  }
                  mschap {
                  }
                  eap {
                    default_eap_type = peap
                    tls-config common {
                      certificate_file = %5$s
                      private_key_file = %6$s
                    }
                    peap {
                      tls = common
                      default_eap_type = mschapv2
                      virtual_server = inner
                    }
                    mschapv2 {
                    }
                  }
                  files {
                    filename = %1$s/users
                  }
                  linelog {
                    filename = %1$s/accounting
                    format = "%%{User-Name} %%{Acct-Status-Type} %%{%%{Framed-IP-Address}:-none}"
                  }
                  %8$s
                }
                server inner {
                  authorize {
                    files
                    eap
                  }
                  authenticate {
                    mschap
                    eap
                  }
                }
                server default {
                  listen {
                    type = auth
                    ipaddr = 127.0.0.1
                    port = %3$d
                  }
                  listen {
                    type = acct
                    ipaddr = 127.0.0.1
                    port = %4$d
                  }
                  authorize {
                    chap
                    mschap
                    eap {
                      ok = return
                      updated = return
                    }
                    files
                    pap
                  }
                  authenticate {
                    pap
                    chap
                    mschap
                    eap
                  }
                  post-auth {
                    update reply {
                      &Reply-Message := &User-Name
                    }
                    %9$s
                  }
                  accounting {
                    linelog
                    %10$s
                  }
                }
                """.formatted(
                        dir,
                        SECRET,
                        authPort,
                        accountingPort,
                        certificate.file(),
                        certificate.key(),
                        extension.global(),
                        extension.modules(),
                        extension.postAuth(),
                        extension.accounting());
    }
}
