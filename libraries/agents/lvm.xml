<resource-type name="lvm" references-max="1">
  <summary>A volume group or logical volume, activated on the owner only.</summary>
  <!-- HA-LVM as rgmanager did it: the owner's tag on the volume group keeps the others from activating it. -->
  <run class="ocf" provider="heartbeat" type="LVM-activate" replaced-by="lvm">
    <map attribute="vg_name" to="vgname" />
    <map attribute="lv_name" to="lvname" />
    <fixed parameter="vg_access_mode" value="tagging" />
  </run>
  <tested>lvm2 with tags on a shared disk</tested>
  <note>A start replaces all tags of the volume group, or of the logical volume in `lv_name`, by the node's name. `activation/volume_list`
    must be set in `lvm.conf` and must not contain the group. A shared group (lvmlockd) is activated exclusively, without tags.</note>
  <note>Keep all logical volumes of a tagged group in one service: nothing serializes metadata changes from two nodes.</note>
  <attribute name="name" is="primary" />
  <attribute name="vg_name" is="required" />
  <attribute name="lv_name" />
  <attribute name="self_fence" handled="if the stop fails, the node is fenced and the service is recovered elsewhere" />
  <attribute name="nfslock" inherit="service%nfslock" />
  <action name="start" timeout="90s" />
  <action name="stop" timeout="90s" />
  <action name="status monitor" every="1h" timeout="90s" />
  <action name="meta-data" timeout="5s" />
  <action name="validate-all" timeout="30s" />
</resource-type>
