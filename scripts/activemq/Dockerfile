# The official image with the tests' configuration, for compose.yaml. It has no Java compiler, so there are two stages.
ARG IMAGE=apache/activemq-classic:5.18.3
FROM $IMAGE AS official

FROM eclipse-temurin:25-jdk AS compiler
COPY --from=official /opt/apache-activemq/lib /jars
COPY Forbidden.java /
RUN javac --release 11 -proc:none -cp '/jars/*' -d /classes /Forbidden.java

FROM official
WORKDIR /sekali
COPY --from=compiler /classes/ ./
COPY activemq.xml container.sh ./
ENTRYPOINT ["bash", "container.sh"]
