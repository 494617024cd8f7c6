#!/bin/bash
# Prepares and queries real servers inside the namespaces of DaemonNode.
#   servers.sh create TYPE NAME     creates /srv/NAME and prints the resource's attributes
#   servers.sh query TYPE ADDRESS   prints the name of the instance that responds at the address
# All instances of a type use the same port and leave addresses, pid files and sockets to the agent.
set -euo pipefail
name=$3 address=$3 dir=/srv/$3

create_apache() {
  cp -a /etc/apache2/. .
  mkdir -p www /var/log/apache2
  echo "$name" >www/name
  rm -f sites-enabled/*
  printf '%s\n' 'ServerName localhost' "DocumentRoot $dir/www" "<Directory $dir/www>" 'Require all granted' '</Directory>' \
    'Listen 0.0.0.0:80' >sites-enabled/test.conf
  echo "server_root='$dir' config_file='apache2.conf' shutdown_wait='0'"
}
query_apache() { curl -fsS --noproxy '*' -m 20 "http://$address/name"; }

create_mysql() {
  printf '%s\n' '[mysqld]' "datadir=$dir/data" innodb_log_file_size=4M innodb_buffer_pool_size=16M skip-name-resolve >my.cnf
  mariadb-install-db "--defaults-file=$dir/my.cnf" --user=mysql --skip-test-db >&2
  echo "config_file='$dir/my.cnf' mysqld_options='--skip-grant-tables'"
}
query_mysql() { mariadb --no-defaults -h "$address" -Ne 'select @@datadir' | cut -d/ -f3; }

create_postgres() {
  local programs=(/usr/lib/postgresql/*/bin/initdb)
  chown postgres .
  runuser -u postgres -- "${programs[0]}" -N -A trust --no-locale "$dir" >&2
  echo 'host all all samenet trust' >>pg_hba.conf
  echo "config_file='$dir/postgresql.conf' postmaster_options='-D $dir -c \"cluster_name=$name\"'"
}
query_postgres() { psql -h "$address" -p 5432 -U postgres -Atc 'show cluster_name'; }

create_named() {
  chown bind .
  cat >options.conf <<END
options { directory "$dir"; /* } */ recursion no; dnssec-validation no; notify no;
  listen-on port 53 {
    127.0.0.1; // replaced by the service's address
  };
};
END
  echo "include \"$dir/options.conf\"; zone \"test\" { type primary; file \"zone\"; };" >named.conf
  printf '%s\n' '@ 60 SOA ns root 1 60 60 60 60' '@ 60 NS ns' 'ns 60 A 127.0.0.1' "@ 60 TXT $name" >zone
  echo "config_file='$dir/named.conf' named_options='-n 1' update_source='1'"
}
query_named() { host -W 2 -t TXT test. "$address" | grep -F '"' | cut -d'"' -f2; }

create_openldap() {
  mkdir data
  printf '%s\n' 'include /etc/ldap/schema/core.schema' 'pidfile /run/slapd/slapd.pid' 'moduleload back_mdb' 'database mdb' \
    "suffix dc=$name" "directory $dir/data" >slapd.conf
  printf '%s\n' "dn: dc=$name" 'objectClass: dcObject' 'objectClass: organization' "dc: $name" 'o: test' | slapadd -f slapd.conf >&2
  echo "config_file='$dir/slapd.conf'"
}
query_openldap() { ldapsearch -xLLL -H "ldap://$address" -s base -b '' namingContexts | sed -n 's/^namingContexts: dc=//p'; }

create_samba() {
  mkdir -p /var/log/samba /var/lib/samba/private
  echo "$name" >name
  printf '%s\n' '[global]' 'load printers = no' '[files]' "path = $dir" 'guest ok = yes' >smb.conf
  echo "config_file='$dir/smb.conf' smbd_options='-d 1'"
}
query_samba() {
  smbclient -s /dev/null -U % -L "$address" >&2 # starts the RPC helpers
  smbclient -s /dev/null -U % "//$address/files" -E -c 'get name -'
}

create_smb() {
  create_samba >/dev/null
  mountpoint -q /etc/samba || mount -t tmpfs none /etc/samba
  cp smb.conf "/etc/samba/smb.conf.$name"
  echo "workgroup='TEST'"
}
query_smb() { query_samba; }

create_tomcat() {
  mkdir -p logs temp webapps/ROOT
  cp -rL /etc/tomcat10 conf
  echo "$name" >webapps/ROOT/name
  sed -i 's/<Server port="-1"/<Server port="8005"/' conf/server.xml
  printf '%s\n' "CATALINA_BASE=$dir" 'JAVA_OPTS="-XX:TieredStopAtLevel=1 -Xmx64m"' >tomcat.conf
  if [[ $name == two ]]; then # Red Hat's layout
    mkdir -p home/bin
    ln -s /usr/share/tomcat10/bin/*.jar home/bin
    ln -s /usr/share/tomcat10/lib home
    echo "CATALINA_HOME=$dir/home" >>tomcat.conf
  fi
  chown -R tomcat .
  echo "config_file='$dir/tomcat.conf'"
}
query_tomcat() { curl -fsS --noproxy '*' -m 60 "http://$address:8080/name"; }

if [[ $1 == create ]]; then
  mkdir "$dir"
  cd "$dir"
fi
"$1_${2%-*}"
