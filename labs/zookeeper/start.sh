# The server ID is the number in the node name.
mkdir -p /data
hostname | tr -dc 0-9 > /data/myid

# The small heap, the serial collector and the simple compiler save CPU time, which makes runs faster.
exec java -Xmx64m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData \
  -cp /usr/share/java/zookeeper.jar:/usr/share/java/slf4j-simple.jar \
  org.apache.zookeeper.server.quorum.QuorumPeerMain /etc/zoo.cfg
