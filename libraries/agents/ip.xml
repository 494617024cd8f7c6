<resource-type name="ip" references-max="1">
  <summary>A floating IP address, with an optional prefix length: "10.0.0.1/24" or "10.0.0.1".</summary>
  <run class="ocf" provider="heartbeat" type="IPaddr2" replaced-by="ip">
    <split attribute="address" at="/" first="ip" rest="cidr_netmask" />
  </run>
  <tested>IPv4 and IPv6 on veth interfaces</tested>
  <note>The address is added to an interface that is up in its subnet; with `prefer_interface`, only to that interface, if the node
    has it. The start fails when another host answers at the address.</note>
  <note>A check fails when the interface is down or, unless `monitor_link="0"`, has no link. All depths check the same.</note>
  <note>`sleeptime` is a pause in seconds after the address is removed, limited by the stop timeout. The default is no pause (rgmanager:
    10 s).</note>
  <attribute name="address" is="primary unique" />
  <attribute name="family" handled="the family is taken from the address" />
  <attribute name="monitor_link" default="1" />
  <attribute name="nfslock" inherit="service%nfslock" />
  <attribute name="sleeptime" />
  <attribute name="disable_rdisc" no-effect="rdisc is obsolete and is never started" />
  <attribute name="prefer_interface" />
  <action name="start" timeout="20s" />
  <action name="stop" timeout="20s" />
  <action name="status monitor" every="20s" timeout="20s" />
  <action name="status monitor" depth="10" every="60s" timeout="20s" />
  <action name="meta-data" timeout="20s" />
  <action name="validate-all" timeout="20s" />
  <child type="nfsclient" forbidden="yes" />
  <child type="nfsexport" forbidden="yes" />
</resource-type>
