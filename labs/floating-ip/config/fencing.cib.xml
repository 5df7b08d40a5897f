<cib crm_feature_set="3.0" validate-with="pacemaker-3.0" admin_epoch="0" epoch="1" num_updates="0">
  <configuration>
    <crm_config>
      <cluster_property_set id="options">
        <nvpair id="stonith-enabled" name="stonith-enabled" value="true"/>
        <!-- How long a node waits for its peers at startup. -->
        <nvpair id="dc-deadtime" name="dc-deadtime" value="5s"/>
      </cluster_property_set>
    </crm_config>
    <nodes/>
    <resources>
      <primitive id="address" class="ocf" provider="heartbeat" type="IPaddr2">
        <instance_attributes id="address-parameters">
          <nvpair id="address-ip" name="ip" value="10.0.10.100"/>
          <nvpair id="address-prefix" name="cidr_netmask" value="24"/>
          <nvpair id="address-nic" name="nic" value="eth1"/>
        </instance_attributes>
        <operations>
          <op id="address-monitor" name="monitor" interval="10s"/>
        </operations>
      </primitive>
      <primitive id="power" class="stonith" type="fence_lab">
        <instance_attributes id="power-parameters">
          <!-- Delay the fencing of node-a, which has the address, so that the nodes do not power off each other at once. -->
          <nvpair id="power-delay" name="pcmk_delay_base" value="node-a:3s"/>
        </instance_attributes>
      </primitive>
    </resources>
    <constraints>
      <rsc_location id="address-at-home" rsc="address" node="node-a" score="50"/>
    </constraints>
  </configuration>
  <status/>
</cib>
