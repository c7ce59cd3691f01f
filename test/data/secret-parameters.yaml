# Parameters of agents that carry a secret, from the agents' own metadata: each whose name or description
# speaks of a password, passphrase, secret, key, token, cookie, community or credential, and carries it.
# Debian 12: fence-agents 4.12.1, cluster-glue 1.0.12, resource-agents 4.12.0.
fence-agents:
  [access_key, apikey, community, hexadecimal_kg, passwd, password, secret_key, snmp_priv_passwd, token]
cluster-glue: [community, ilo_password, passwd, password, VI_CREDSTORE]
resource-agents:
  [admin_password, check_passwd, db_passwd, erlang_cookie, incoming_password, monitor_password, monpassword,
   passwd, password, replication_passwd, secret, test_pass, test_passwd]
# They only speak of one
harmless:
  [api_type, check_interval, cidr_netmask, extraopt, guest_ok, ip, monprofile, monuser, openrc, plug, port,
   private_ip_address, secondary_private_ip, sudo, use_sudo, testconffile, ip_family, login, ipaddr, auth,
   auth_url, filter, identity_file, project_domain, project_domain_name, project_name, tenant_name,
   user_domain, user_domain_name]
