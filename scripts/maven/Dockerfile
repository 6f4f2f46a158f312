# A server from Maven artifacts, for compose.yaml. The context is scripts, and FOLDER has the server's pom.xml.
FROM maven:3.10-eclipse-temurin-25
ARG FOLDER
COPY jars maven/container.sh /scripts/
COPY lib/locks.sh /scripts/lib/
COPY $FOLDER /sekali
WORKDIR /sekali
RUN jars=$(/scripts/jars /sekali) && mv "$jars" lib
ENTRYPOINT ["bash", "/scripts/container.sh"]
