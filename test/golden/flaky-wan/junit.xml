<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="chaos" tests="8" failures="2" errors="0" skipped="1" time="13.790">
  <testsuite name="flaky-wan" tests="8" failures="2" errors="0" skipped="1" time="13.790" timestamp="2026-11-21T09:30:00.000Z">
    <properties>
      <property name="seed" value="1"/>
      <property name="outcome" value="fail"/>
      <property name="kernel" value="embedded"/>
      <property name="clock" value="warp"/>
      <property name="lab-seconds" value="497.000"/>
      <property name="digest" value="6981c78cb773424da0726d29bd18e82c833476860212a31bd20a62f72bee175d"/>
      <property name="command" value="chaos run scenarios/flaky-wan.yml --seed 1 --kernel embedded --clock warp"/>
      <property name="run" value="20261121-093000-flaky-wan-1"/>
      <property name="report" value="report.html"/>
    </properties>
    <testcase classname="flaky-wan" name="run" file="scenarios/flaky-wan.yml" time="13.790">
      <system-out>Failed: "dual master stays within budget". gw.masters &lt;= 1 was false for 5.74 s in 7 episodes during bursts + 10s, longest 2.39 s (limit 5 episodes). 1 more check failed
run: 20261121-093000-flaky-wan-1
report: report.html</system-out>
    </testcase>
    <testcase classname="flaky-wan" name="dual master stays within budget" file="scenarios/flaky-wan.yml" time="0.000">
      <failure type="fail" message="Failed: &quot;dual master stays within budget&quot;. gw.masters &lt;= 1 was false for 5.74 s in 7 episodes during bursts + 10s, longest 2.39 s (limit 5 episodes).">Failed: "dual master stays within budget". gw.masters &lt;= 1 was false for 5.74 s in 7 episodes during bursts + 10s, longest 2.39 s (limit 5 episodes).
expected: always gw.masters &lt;= 1 during bursts + 10s; may be false for at most 4 s per episode, 20 s in total and 5 episodes
observed: gw.masters &lt;= 1 was false for 5.74 s in 7 episodes during bursts + 10s, longest 2.39 s
margin: -2 episodes
when: 31.94 s to 32.33 s, 44.94 s to 45.33 s, 100.94 s to 101.33 s, 188.94 s to 189.33 s, 193.94 s to 194.33 s, 212.94 s to 214.33 s, 257.94 s to 260.33 s

chain of events:
 20.000 s  step bursts: impair dci
210.310 s  gw: 4 consecutive VRRP advertisements from 10.0.0.2 for VRID 51 lost or delayed on dci toward sw-b, until 213.3 s
212.939 s  gw: fw-b became master for VRID 51
212.939 s  the violation begins: gw.masters = 2
214.330 s  gw: fw-b released the virtual address for VRID 51
214.330 s  the violation ends: gw.masters = 1

bursts: impair dci, active since 20 s (192.9 s earlier)
  211.310 s  packet sw-a:eth3 -&gt; sw-b:eth3  VRRPv2 vrid 51 prio 150 from 10.0.0.2  LOST
  212.310 s  packet sw-a:eth3 -&gt; sw-b:eth3  VRRPv2 vrid 51 prio 150 from 10.0.0.2  LOST
  212.939 s  ------ the violation begins
  212.939 s  signal gw.masters: 1 -&gt; 2
  212.939 s  signal gw.master: fw-a -&gt; several
  212.939 s  signal gw.holds["fw-b"]: false -&gt; true
  212.980 s  signal users-a.ok: true -&gt; false
  213.310 s  packet sw-a:eth3 -&gt; sw-b:eth3  VRRPv2 vrid 51 prio 150 from 10.0.0.2  LOST
  213.510 s  packet sw-b:eth3 -&gt; sw-a:eth3  VRRPv2 vrid 51 prio 100 from 10.0.0.3  LOST
  214.310 s  packet sw-a:eth3 -&gt; sw-b:eth3  VRRPv2 vrid 51 prio 150 from 10.0.0.2  delivered after 20 ms
  214.330 s  signal gw.masters: 2 -&gt; 1
  214.330 s  signal gw.master: several -&gt; fw-a
  214.330 s  signal gw.holds["fw-b"]: true -&gt; false
  215.310 s  packet sw-a:eth3 -&gt; sw-b:eth3  VRRPv2 vrid 51 prio 150 from 10.0.0.2  delivered after 20 ms
  215.570 s  signal users-a.ok: false -&gt; true
  216.310 s  packet sw-a:eth3 -&gt; sw-b:eth3  VRRPv2 vrid 51 prio 150 from 10.0.0.2  delivered after 20 ms

run: 20261121-093000-flaky-wan-1
report: report.html</failure>
    </testcase>
    <testcase classname="flaky-wan" name="users of site a keep working" file="scenarios/flaky-wan.yml" time="0.000">
      <system-out>run: 20261121-093000-flaky-wan-1
report: report.html</system-out>
    </testcase>
    <testcase classname="flaky-wan" name="one master again after the black hole" file="scenarios/flaky-wan.yml" time="0.000">
      <system-out>run: 20261121-093000-flaky-wan-1
report: report.html</system-out>
    </testcase>
    <testcase classname="flaky-wan" name="the tree never loops" file="scenarios/flaky-wan.yml" time="0.000">
      <failure type="fail" message="Failed: &quot;the tree never loops&quot;. tree.roots &gt; 1 was true for 26.2 s in 1 episode.">Failed: "the tree never loops". tree.roots &gt; 1 was true for 26.2 s in 1 episode.
expected: never tree.roots &gt; 1 during run
observed: tree.roots &gt; 1 was true for 26.2 s in 1 episode
when: 450 s to 476.2 s

chain of events:
430.000 s  step deaf: black-hole dci (sw-a → sw-b)
430.310 s  gw: 45 consecutive VRRP advertisements from 10.0.0.2 for VRID 51 lost on dci toward sw-b, until 474.3 s
432.939 s  gw: fw-b became master for VRID 51
450.000 s  the violation begins: tree.roots = 2
475.000 s  step deaf: cleared
475.330 s  gw: fw-b released the virtual address for VRID 51
476.200 s  the violation ends: tree.roots = 1
run: 20261121-093000-flaky-wan-1
report: report.html</failure>
    </testcase>
    <testcase classname="flaky-wan" name="site b is up through the flaps" file="scenarios/flaky-wan.yml" time="0.000">
      <skipped message="expected failure: probes of site b cross the link">expected failure: probes of site b cross the link</skipped>
      <system-out>expected: always users-b.ok during flapping
observed: users-b.ok was false for 29.3 s in 10 episodes during flapping, longest 2.93 s
when: 340.02 s to 342.95 s, 346.02 s to 348.95 s, 352.02 s to 354.95 s, 358.02 s to 360.95 s, 364.02 s to 366.95 s, 370.02 s to 372.95 s, 376.02 s to 378.95 s, 382.02 s to 384.95 s, 388.02 s to 390.95 s, 394.02 s to 396.95 s
note: expected failure: probes of site b cross the link

chain of events:
340.000 s  step flapping: black-hole dci
340.020 s  the violation begins: users-b.ok = false
340.310 s  gw: 2 consecutive VRRP advertisements from 10.0.0.2 for VRID 51 lost on dci toward sw-b, until 341.3 s
342.000 s  step flapping: cleared
342.950 s  the violation ends: users-b.ok = true
run: 20261121-093000-flaky-wan-1
report: report.html</system-out>
    </testcase>
    <testcase classname="flaky-wan" name="adjacency is up at the end" file="scenarios/flaky-wan.yml" time="0.000">
      <system-out>run: 20261121-093000-flaky-wan-1
report: report.html</system-out>
    </testcase>
    <testcase classname="flaky-wan" name="settled" file="scenarios/flaky-wan.yml" time="0.000">
      <system-out>run: 20261121-093000-flaky-wan-1
report: report.html</system-out>
    </testcase>
  </testsuite>
</testsuites>
