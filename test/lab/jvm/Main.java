package com.cloudera.server.cmf;

import java.io.FileInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import javax.servlet.http.HttpServletRequest;
import javax.servlet.http.HttpServletResponse;
import org.eclipse.jetty.io.AbstractConnection;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.AbstractConnectionFactory;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.server.handler.AbstractHandler;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.ssl.SslContextFactory;

/** Stands for Cloudera Manager Server, with the real one's parts: Jetty, a JDBC driver, JKS keystores. */
public final class Main {
    private static final String STORES = "/var/lib/cloudera-scm-agent/agent-cert/";
    private static final Properties SETTINGS = new Properties();
    private static final List<byte[]> LEAK = new ArrayList<>();

    public static void main(String[] arguments) throws Exception {
        try (var file = new FileInputStream("/etc/cloudera-scm-server/db.properties")) {
            SETTINGS.load(file);
        }
        var heartbeats = new Heartbeats(query("SELECT guid FROM cm_version"), query("SELECT uuid FROM hosts"));
        var server = new Server(7180);
        var agents = new ServerConnector(server, mutualTls(), heartbeats);
        agents.setPort(7182);
        server.addConnector(agents);
        server.setHandler(new Pages());
        server.setStopAtShutdown(true);
        try {
            server.start();
        } catch (Exception error) { // Jetty's threads would keep the process alive
            error.printStackTrace();
            System.exit(1);
        }
    }

    private static SslContextFactory mutualTls() {
        var tls = new SslContextFactory.Server();
        tls.setKeyStorePath(STORES + "cm-auto-host_keystore.jks");
        tls.setKeyStorePassword("changeit");
        tls.setTrustStorePath(STORES + "cm-auto-global_truststore.jks");
        tls.setTrustStorePassword("changeit");
        tls.setNeedClientAuth(true);
        tls.setIncludeProtocols(System.getProperty("tls.versions", "TLSv1.2,TLSv1.3").split(","));
        return tls;
    }

    private static String setting(String name) {
        return SETTINGS.getProperty("com.cloudera.cmf.db." + name);
    }

    private static String query(String statement) throws SQLException {
        String url = "jdbc:postgresql://" + setting("host") + "/" + setting("name");
        try (var database = DriverManager.getConnection(url, setting("user"), setting("password"));
                var rows = database.createStatement().executeQuery(statement)) {
            rows.next();
            return rows.getString(1);
        }
    }

    /** The login page; and /leak, which fills the heap. */
    private static final class Pages extends AbstractHandler {
        @Override
        public void handle(String path, Request base, HttpServletRequest request, HttpServletResponse response)
                throws IOException {
            base.setHandled(true);
            while (path.equals("/leak")) {
                LEAK.add(new byte[1 << 20]);
            }
            if (path.equals("/cmf/login")) {
                response.getWriter().println("<title>Login - Cloudera Manager</title>");
            } else {
                response.sendRedirect("/cmf/login");
            }
        }
    }

    /** As in cloudera/server_needs.py: an agent says its uuid, and learns whether the roles are its own. */
    private static final class Heartbeats extends AbstractConnectionFactory {
        private final String guid;
        private final String uuid;

        Heartbeats(String guid, String uuid) {
            super("heartbeat");
            this.guid = guid;
            this.uuid = uuid;
        }

        @Override
        public Connection newConnection(Connector connector, EndPoint agent) {
            return new AbstractConnection(agent, connector.getExecutor()) {
                @Override
                public void onOpen() {
                    super.onOpen();
                    fillInterested();
                }

                @Override
                public void onFillable() {
                    try {
                        ByteBuffer heard = BufferUtil.allocate(1024);
                        int length = agent.fill(heard);
                        if (length == 0) {
                            fillInterested();
                        } else if (length < 0) {
                            agent.close();
                        } else {
                            agent.write(Callback.from(agent::close), answer(BufferUtil.toString(heard)));
                        }
                    } catch (IOException refused) {
                        agent.close();
                    }
                }
            };
        }

        private ByteBuffer answer(String heartbeat) {
            return BufferUtil.toBuffer("{\"guid\": \"%s\", \"has_roles\": %b}".formatted(guid, heartbeat.contains(uuid)));
        }
    }
}
